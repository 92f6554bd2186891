# earlier-postgres.sh ARCHIVE: makes a repository of Debian 12's Postgres and of the libraries that
# Debian 13 lacks for it, unless it exists. The packages come from this machine's mirror of Debian.
archive=$1
[ ! -e "$archive" ] || exit 0
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
mkdir -p lists/partial debs
. /etc/os-release
# shellcheck disable=SC2016 # apt's own placeholders
apt-get indextargets --format 'deb $(REPO_URI) $(CODENAME) main' 'Origin: Debian' 'Component: main' |
  sed "s/ $VERSION_CODENAME/ bookworm/" | sort -u >sources.list
bookworm() {
  apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- -o Dir::Cache="$work" \
    -o Dir::State::Lists="$work/lists" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root "$@"
}
bookworm update
cd debs
bookworm download postgresql-15 postgresql-client-15 libicu72 libllvm14 libldap-2.5-0
# apt would decode the name of a version with an epoch.
for deb in *%*; do mv "$deb" "$(echo "$deb" | tr % _)"; done
dpkg-scanpackages . >Packages 2>/dev/null
mkdir -p "${archive%/*}"
tar -cf "$archive.$$" .
mv "$archive.$$" "$archive"
