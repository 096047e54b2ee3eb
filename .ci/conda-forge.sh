# conda_forge NAME PACKAGE...: installs packages from conda-forge into .ci/bin/NAME, unless they are there already, and adds their programs to the PATH.
# Call it from the repository's root. Git, the formatter and the Tidy tests ignore folders named bin.
conda_forge() {
    local folder=$PWD/.ci/bin/$1
    shift
    if [[ $(cat "$folder/packages" 2>/dev/null) != "$*" ]]; then
        if ! command -v micromamba >/dev/null; then
            echo "micromamba is not on the PATH. Install it: the tests need it to get these packages from conda-forge: $*" >&2
            return 1
        fi
        rm -rf "$folder"
        micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$@" || return
        echo "$*" >"$folder/packages"
    fi
    PATH=$folder/bin:$PATH
}
