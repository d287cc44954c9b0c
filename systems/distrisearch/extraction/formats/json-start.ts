/** Whether a text begins like a JSON object, or like a list of objects or strings. */
export function startsLikeJson(text: string): boolean {
  return /^[\s[]*\{\s*"[^"\n]*"\s*:|^\s*\[\s*"[^"\n]*"\s*[,\]]/.test(text.slice(0, 1_000))
}
