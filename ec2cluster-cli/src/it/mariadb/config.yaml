cluster: cache
engine: memcached
cloud: local
local-dir: cloud
dns:
  zone: example.com
  primary-name: "primary.{{cluster}}.example.com"
  replica-name: "replica.{{cluster}}.example.com"
memcached:
  port: 11311
