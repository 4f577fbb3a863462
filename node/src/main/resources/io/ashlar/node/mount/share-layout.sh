# shellcheck shell=bash
# Moves the files of an unused file system into or out of the exported directory:
#   share MOUNT_POINT VOLUME SQUASH | unshare MOUNT_POINT
# While "moving" exists, the files are split between it and the root, and either direction can continue.
set -eu
shopt -s dotglob nullglob extglob globstar
cd "$2"
home=.ashlar-nfs

# An imported image may contain anything, and this runs as root.
refuse_links() { # PATH...
  local path
  for path; do
    [ ! -L "$path" ] || { echo "$path is a symbolic link: remove it from the source of the volume" >&2 && exit 1; }
  done
}

move() { # DIRECTORY PATH...; in batches that fit a command line
  local i
  for ((i = 2; i <= $#; i += 400)); do
    mv --backup=numbered -t "$1" -- "${@:i:400}"
  done
}

copy_permissions() { # FROM TO
  chown --reference="$1" "$2"
  chmod --reference="$1" "$2"
}

share() { # VOLUME SQUASH
  local files
  refuse_links $home $home/*
  if [ ! -d $home/export ]; then
    mkdir -p $home/moving
    move $home/moving !("$home"|lost+found)
    copy_permissions . $home/moving
    files=("$home"/moving/*)
    # No client could make a new volume writable once root is squashed.
    [[ $2 == none || ${#files[@]} -gt 0 ]] || chmod 777 $home/moving
    mv -T $home/moving $home/export
  fi
  rm -rf $home/recovery-!("$1") # a clone does not wait for the clients of its source
  refuse_links "$home/recovery-$1"/**
}

unshare() {
  [[ -d $home && ! -L $home && -O $home ]] || return 0
  refuse_links $home/*
  rm -rf $home/recovery-*
  if [ -d $home/export ]; then
    copy_permissions $home/export .
    mv -T $home/export $home/moving
  fi
  if [ -d $home/moving ]; then
    [[ ! -e $home/moving/$home && ! -L $home/moving/$home ]] || mv --backup=numbered -T $home/moving/$home $home.user
    move . $home/moving/*
    rmdir $home/moving
  fi
  rmdir --ignore-fail-on-non-empty $home
}

"$1" "${@:3}"
