/** Returns the source of a regular expression for exactly this text. Unlike `RegExp.escape`, it keeps letters and spaces readable. */
export function escapeRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&')
}

/** Like {@link escapeRegExp}, except that `*` matches any text. */
export function wildcardSource(pattern: string): string {
  return pattern.split('*').map(escapeRegExp).join('.*')
}
