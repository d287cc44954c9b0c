/**
 * Memoizes a function of a string. Strings longer than `characters` bypass the cache, and the cache is cleared when it
 * reaches `texts` entries.
 */
export function remembered<Result>(
  make: (text: string) => Result,
  { texts, characters }: { readonly texts: number; readonly characters: number },
): (text: string) => Result {
  const known = new Map<string, { readonly result: Result }>()
  return (text) => {
    if (text.length > characters) return make(text)
    const before = known.get(text)
    if (before !== undefined) return before.result
    const result = make(text)
    if (known.size === texts) known.clear()
    known.set(text, { result })
    return result
  }
}
