# SPDX-License-Identifier: GPL-3.0-or-later
# The voting site behind Caddy, with automatic TLS. In this folder: VOTE_HOST=vote.example.org docker compose up
name: evote

services:
  site:
    build:
      context: ..
      dockerfile: site/Containerfile
    command: ["serve", "/site", "--host", "https://${VOTE_HOST:?Set VOTE_HOST to the name of the site}"]
    environment:
      # Only Caddy can reach the site, which publishes no port; and Caddy does not pass on what clients say of themselves.
      FORWARDED_ALLOW_IPS: "*"
      # Needed for real votes whose key the server holds: see docs/server.md. It must stay out of the volume.
      EVOTE_KEY: ${EVOTE_KEY:-}
    volumes:
      - site:/site
    init: true
    restart: unless-stopped

  caddy:
    image: docker.io/library/caddy:2
    environment:
      VOTE_HOST: ${VOTE_HOST}
      VOTE_SITE: site:8000
    ports:
      - "80:80"
      - "443:443"
      - "443:443/udp"
    volumes:
      - ./voting_site/deployment/Caddyfile:/etc/caddy/Caddyfile:ro
      - certificates:/data
    depends_on:
      - site
    restart: unless-stopped

volumes:
  site:
  certificates:
