/**
 * Splits a command line into words. Double quotes group words, and a backslash inside them escapes the next character.
 * Returns an error message for an unclosed quote.
 */
export function splitWords(line: string): readonly string[] | string {
  const found = [...line.matchAll(/"((?:[^"\\]|\\.)*)"|(\S+)/g)]
  const open = found.find(([, , bare]) => bare?.startsWith('"') === true)
  if (open !== undefined)
    return `The quote at ${line.slice(open.index, open.index + 20)} is not closed: write "…" around the word.`
  return found.map(([, quoted, bare]) => (quoted === undefined ? bare! : quoted.replace(/\\(.)/g, '$1')))
}
