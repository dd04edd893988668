name: gateway
description: Traefik with the Gateway API, a private CA, and a website with volumes
runtime: nodejs
