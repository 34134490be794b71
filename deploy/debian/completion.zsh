#compdef swarmctl swarmd
# Both programs know their own completions. This file works in $fpath, and when it is sourced.
_swarmorleans() {
  local line="${words[1,CURRENT]}"
  local -a found
  found=(${(f)"$("$words[1]" "[suggest:$#line]" "$line" 2>/dev/null)"})
  compadd -- $found || _files
}
compdef _swarmorleans swarmctl swarmd
[[ $funcstack[1] != _swarmctl ]] || _swarmorleans
