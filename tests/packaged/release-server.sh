# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Serves a release to the laptop of machines.sh, over HTTPS. Source it after that, with $root set to the repository.
# RELEASE names a folder that ./release has made. Without it, one is assembled from the package's folder.
release_url=https://$(address "$user"):8443/latest

serve_release() { # PACKAGE.deb
  if [ -n "${RELEASE:-}" ]; then
    cp -r "$RELEASE" "$lab/release"
  else
    "$root/deploy/release/assemble" "$(dirname "$1")" "$(dpkg-deb -f "$1" Version)" "$lab/release" linux-x64
  fi
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=releases -addext "subjectAltName=IP:$(address "$user")" \
    -keyout "$lab/release.key" -out "$lab/release.pem" 2> /dev/null
  # Hosted releases redirect too.
  cat > "$lab/nginx.conf" <<CONFIG
daemon off; user root; pid $lab/nginx.pid; events {}
http {
  access_log off;
  $(printf "%s_temp_path $lab/nginx; " client_body proxy fastcgi uwsgi scgi)
  server {
    listen 8443 ssl; listen 8442;
    ssl_certificate $lab/release.pem; ssl_certificate_key $lab/release.key;
    location /release/ { root $lab; }
    rewrite ^/latest/(.*) /release/\$1 redirect;
    rewrite ^/plain/(.*) http://\$host:8442/release/\$1 redirect;
  }
}
CONFIG
  detach "$user" "$lab/release.pid" "$lab/release.log" nginx -e stderr -c "$lab/nginx.conf"
  install -D -m 644 "$lab/release.pem" "$lab/machine$user/usr/local/share/ca-certificates/release.crt"
  quietly run_on "$user" update-ca-certificates
  until_true 30 "the release is served" on_laptop curl -fsSL "$release_url/SHA256SUMS"
}

is_refused() { # CAUSE COMMAND...
  is "it is refused: $1" "$({ "${@:2}" 2>&1 || echo refused; } | shown)" "*$1*refused"
}

# The file keeps its size.
refuses_damaged() { # FILE COMMAND...
  cp "$1" "$lab/intact"
  printf damaged | dd of="$1" bs=1 seek=1000000 conv=notrunc status=none
  is_refused 'is damaged' "${@:2}"
  cp "$lab/intact" "$1"
}
