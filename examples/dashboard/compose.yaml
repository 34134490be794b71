# The Aspire dashboard, for the swarm's own telemetry. See docs/reference/monitoring/dashboard.md.
name: dashboard
services:
  web:
    image: ${DASHBOARD_IMAGE:?the image of the standalone Aspire dashboard}
    restart: unless-stopped
    mem_limit: 512m
    secrets: [token, key]
    environment:
      ASPNETCORE_URLS: http://+:18888
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true"
      ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL: http://+:18889
      ASPIRE_DASHBOARD_OTLP_HTTP_ENDPOINT_URL: http://+:18890
      DASHBOARD__FRONTEND__AUTHMODE: BrowserToken
      DASHBOARD__OTLP__AUTHMODE: ApiKey
      ASPIRE_DASHBOARD_API_DISABLED: "true"
      ASPIRE_DASHBOARD_SUPPRESS_BROWSER_TOKEN_IN_OUTPUT: "true"
    deploy:
      labels:
        swarmorleans.route: ${DASHBOARD_HOST:-dashboard.internal}:18888
        swarmorleans.secret-env: DASHBOARD__FRONTEND__BROWSERTOKEN=token,DASHBOARD__OTLP__PRIMARYAPIKEY=key
secrets:
  token: {external: true, name: dashboard_token}
  key: {external: true, name: dashboard_key}
