# examples/application, with the checkout's TypeScript settings and packages.
name: application
runtime:
    name: nodejs
    options:
        packagemanager: npm
        tsconfig: ../../../tsconfig.json
