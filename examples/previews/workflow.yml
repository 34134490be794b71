name: deploy
on:
  push:
    branches: [main]
  pull_request:
    types: [opened, synchronize, reopened, closed]
  # Unlike pull_request, it also fires during a merge conflict. Public repositories block it by default.
  pull_request_target:
    types: [closed]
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
          submodules: recursive
      - run: ./deploy.sh main
        env:
          DEPLOY_LOGIN: ${{ secrets.MAIN_LOGIN }}
          DOMAIN: shop.example.com

  # Forks and Dependabot get no secrets.
  preview:
    if: >-
      github.event_name == 'pull_request'
      && github.event.action != 'closed'
      && github.event.pull_request.head.repo.full_name == github.repository
      && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          submodules: recursive
      - run: ./deploy.sh preview ${{ github.event.pull_request.number }}
        env:
          DEPLOY_LOGIN: ${{ secrets.PREVIEW_LOGIN }}
          DOMAIN: preview.example.net

  # It runs twice if both events fire.
  remove:
    if: >-
      github.event.action == 'closed'
      && github.event.pull_request.head.repo.full_name == github.repository
      && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: self-hosted
    steps:
      # Never the pull request's branch: pull_request_target has the secrets, whoever wrote that.
      - uses: actions/checkout@v4
        with:
          ref: main
          persist-credentials: false
      - run: ./deploy.sh remove ${{ github.event.pull_request.number }}
        env:
          DEPLOY_LOGIN: ${{ secrets.PREVIEW_LOGIN }}
