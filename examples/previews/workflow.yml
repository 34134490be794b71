name: deploy
on:
  push:
    branches: [main]
  pull_request:
    types: [opened, synchronize, reopened, closed]
permissions:
  contents: read
concurrency: deploy-${{ github.event.pull_request.number || 'main' }}
env:
  MANAGER: manager.example.com

jobs:
  main:
    if: github.event_name == 'push'
    runs-on: self-hosted
    environment: production
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: ./deploy.sh main
        env:
          DEPLOY_LOGIN: ${{ secrets.MAIN_LOGIN }}
          DOMAIN: shop.example.com

  preview:
    if: >-
      github.event_name == 'pull_request' && github.event.action != 'closed'
      && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: ./deploy.sh preview ${{ github.event.pull_request.number }}
        env:
          DEPLOY_LOGIN: ${{ secrets.PREVIEW_LOGIN }}
          DOMAIN: preview.example.net

  remove:
    if: >-
      github.event_name == 'pull_request' && github.event.action == 'closed'
      && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: self-hosted
    steps:
      # The pull request's branch may be gone.
      - uses: actions/checkout@v4
        with:
          ref: main
          persist-credentials: false
      - run: ./deploy.sh remove ${{ github.event.pull_request.number }}
        env:
          DEPLOY_LOGIN: ${{ secrets.PREVIEW_LOGIN }}
