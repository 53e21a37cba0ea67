# The image of Coterie. In a clone: docker build -t coterie:0.11.0 .
#
# Behind a mirror, name it: --build-arg NODE_IMAGE=… for the base image, and --build-arg npm_config_registry=… for npm.
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates git
ARG npm_config_registry
WORKDIR /source
COPY . .
# Without a commit, turbo reads all of node_modules to find out what has changed.
RUN git init --quiet && git add --all \
  && git -c user.name=build -c user.email=build@localhost commit --quiet --message "The source of this image"
RUN npm run pack \
  && npm install --global --prefix /opt/coterie ./packed/coterie-*.tgz \
  && rm -rf /opt/coterie/lib/node_modules/coterie/node_modules/better-sqlite3/deps
# npm succeeds even if SQLite has no binary for this image.
RUN node -e 'new (require("/opt/coterie/lib/node_modules/coterie/node_modules/better-sqlite3"))(":memory:")'

FROM ${NODE_IMAGE}
LABEL org.opencontainers.image.title="Coterie" \
  org.opencontainers.image.description="A leaderless key-value store in the line of Amazon's Dynamo" \
  org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /opt/coterie /opt/coterie
RUN ln -s /opt/coterie/bin/coterie /usr/local/bin/coterie && install -d -o 1000 -g 1000 /data
# Other containers must reach a node, over IPv4 or IPv6: [::] is every address of the container. A node refuses to start
# without COTERIE_TLS_CERT, unless COTERIE_INSECURE allows that.
ENV NODE_ENV=production \
  COTERIE_DATA=/data \
  COTERIE_LISTEN=[::]:7400 \
  COTERIE_STATUS_LISTEN=[::]:9400
# The user "node" of the base image, as a number, because Kubernetes cannot see whether a name is root.
USER 1000:1000
VOLUME /data
# A node has the ports 7400 and 9400, and a gateway (`coterie http`) has 7470.
EXPOSE 7400 7470 9400
# This checks a node. compose.yaml has the check for a gateway.
HEALTHCHECK --interval=30s --timeout=5s --start-period=10s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:9400/livez').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["coterie"]
CMD ["node"]
