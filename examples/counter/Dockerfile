FROM node:26-alpine
COPY server.js /srv/
HEALTHCHECK --interval=3s --start-period=1m CMD wget -qO- http://127.0.0.1:3000/health
CMD ["node", "/srv/server.js"]
