# SPDX-License-Identifier: GPL-3.0-or-later
# etcd on server a (192.0.2.1). On b (192.0.2.2) and the third machine c (192.0.2.3), change the first five settings.
name: a
listen-client-urls: https://192.0.2.1:2379
advertise-client-urls: https://192.0.2.1:2379
listen-peer-urls: https://192.0.2.1:2380
initial-advertise-peer-urls: https://192.0.2.1:2380

initial-cluster: a=https://192.0.2.1:2380,b=https://192.0.2.2:2380,c=https://192.0.2.3:2380
initial-cluster-token: evote
data-dir: /var/lib/etcd/evote
enable-grpc-gateway: true # Patroni talks to it
auto-compaction-mode: periodic
auto-compaction-retention: 1h # or Patroni's updates fill the store

# Whoever has a certificate of this authority controls the cluster: use the authority for nothing else.
# Each certificate names its machine's address, and is valid for both servers and clients.
client-transport-security: &tls
  trusted-ca-file: /etc/evote/tls/ca.pem
  cert-file: /etc/evote/tls/host.pem
  key-file: /etc/evote/tls/host.key
  client-cert-auth: true
peer-transport-security: *tls
