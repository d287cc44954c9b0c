/** Parses JSON. Numbers that a double cannot hold become strings, so that different ones stay different. */
export function parseExactJson(json: string): unknown {
  const exact = json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?[\d.]{16,}(?:e[+-]?\d+)?/gi, (token) =>
    token.startsWith('"') ? token : `"${token}"`,
  )
  return JSON.parse(exact)
}
