# nginx looks up the name in `proxy_pass` once, at its start. When `api` returns with another address, all requests go to the old one.
# With FIX=1, a variable has the name, so nginx asks the resolver again.
services:
  api:
    image: nginx:1
  proxy:
    image: nginx:1
    restart: unless-stopped
    depends_on: [api]
    configs: [{ source: proxy, target: /etc/nginx/nginx.conf }]
    healthcheck: { test: curl -fsS http://localhost/, interval: 2s, timeout: 2s }
configs:
  proxy:
    content: |
      events {}
      http {
        resolver 127.0.0.11 valid=1s;
        resolver_timeout 2s;
        server {
          set $$api api;
          location / { proxy_pass http://${FIX:+$$}api; }
        }
      }
