# Functions that read the operator's files in $folder.

# lines FILE: prints a file as any editor may have saved it, without a byte order mark, carriage returns, empty lines or comments.
lines() { LC_ALL=C sed -e "1s/^$(printf '\357\273\277')//" -e 's/[[:space:]]*$//' -e '/^$/d' -e '/^#/d' "$1" | awk 1; }

# Prints the recovery keys as settings.
recovery_keys() { lines "$folder/recovery-keys" | awk '{ print "Pim__Vault__RecoveryKeys__" NR - 1 "=" $0 }'; }
