cluster: shop
engine: mariadb
cloud: local
local-dir: cloud
dns:
  zone: example.com
  primary-name: "primary.{{cluster}}.example.com"
  replica-name: "replica.{{cluster}}.example.com"
mariadb:
  data-directory: data
  port: 13306
  password-file: password
