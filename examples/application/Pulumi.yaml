name: application
description: A web application with a migration, a Secret, a worker and Redis, behind TLS
runtime: nodejs
