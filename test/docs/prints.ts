/** Compares the output shown in the manual with the actual output. */

/** Parts that vary between runs or code versions: wall-clock times, rates and code hashes. */
const VOLATILE: readonly (readonly [RegExp, string])[] = [
  [/\bin \d[\d.,]* (?:ms|s|min|h)(?:, [\d.,]+ (?:runs\/s|times real time))?/g, 'in TIME'],
  // This text is right-aligned, so its length changes the padding before it.
  [/ {2,}(seed .*)\bwall \d[\d.,]* (?:ms|s|min|h)/g, '  $1wall TIME'],
  [/\bwall \d[\d.,]* (?:ms|s|min|h)/g, 'wall TIME'],
  [/\bcode [0-9a-f]{7}\b/g, 'code HASH'],
]

function steady(line: string): string {
  return VOLATILE.reduce((text, [pattern, name]) => text.replace(pattern, name), line).trimEnd()
}

/**
 * The first expected line that is missing or out of order, if any. `…` matches any lines when it stands alone, and any
 * text within a line otherwise.
 */
export function notPrinted(shown: string, printed: string): string | undefined {
  const lines = printed.split('\n').map(steady)
  let next = 0
  for (const line of shown.split('\n').filter((text) => text.trim() !== '' && text.trim() !== '…')) {
    const pattern = patternOf(steady(line))
    const found = lines.findIndex((candidate, index) => index >= next && pattern.test(candidate))
    if (found < 0) return line
    next = found + 1
  }
  return undefined
}

function patternOf(line: string): RegExp {
  const parts = line.split('…').map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`))
  return new RegExp(`^${parts.join('.*')}$`)
}
