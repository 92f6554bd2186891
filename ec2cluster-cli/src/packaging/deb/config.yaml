# ec2cluster: what this node belongs to. `ec2cluster config check` reports every mistake at once,
# `ec2cluster doctor` what else is missing. The same file suits every node of a cluster.
#
# Passwords do not belong here but into files of their own that only their readers may read.

# The engine that `ec2cluster init` and the like mean: postgres, redis, script.
#engine: postgres

# The cluster; else from user data ({"cluster": "maindb"}) or the instance's tag 'cluster'.
#cluster: maindb

#dns:
#  zone-id: Z0123456789ABC
#  primary-name: "primary.{{cluster}}.example.com"
#  replica-name: "replica.{{cluster}}.example.com"
#  member-name: "node{{n}}.{{cluster}}.example.com"

#certificates: {authority: "secretsmanager:ec2cluster/maindb/authority"}

#postgres:
#  password-file: /etc/ec2cluster/postgres.password
