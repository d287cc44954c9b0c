/** A code block whose fence is longer than any run of backticks inside. */
export function fenced(text: string, language = 'text'): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length))
  const fence = '`'.repeat(longest + 1)
  return `${fence}${language}\n${text.trimEnd()}\n${fence}\n`
}

/** Makes a user-supplied name safe for inline Markdown by replacing special characters. */
export function plainName(name: string): string {
  return name.replace(/[^\w .:/-]/g, '_')
}
