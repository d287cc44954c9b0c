import { createScanner } from 'jsonc-parser'
import { textOfValue, withoutEmptyLines } from './html.ts'
import { startsLikeJson } from './json-start.ts'

const PUNCTUATION = new Set('{}[],')
/** Logs and API captures keep JSON in strings. Each level doubles the backslashes, so real files have few. */
const MAX_NESTED_DOCUMENTS = 3

/**
 * The keys, values and comments, with a line for each value. This reads tokens and not a tree, so JSON Lines, a syntax
 * error or a file that is cut off loses no word.
 */
export function textOfJson(json: string, depth = 0): string {
  const scanner = createScanner(json)
  const parts: string[] = []
  let isAfterColon = false
  while (scanner.getPosition() < json.length) {
    scanner.scan()
    const source = json.slice(scanner.getTokenOffset(), scanner.getPosition())
    const isString = source.startsWith('"') && !scanner.getTokenError()
    if (isString) parts.push(isAfterColon ? ' ' : '', textOfString(scanner.getTokenValue(), depth))
    else parts.push(PUNCTUATION.has(source) ? '\n' : source)
    isAfterColon = source === ':'
  }
  return withoutEmptyLines(parts.join(''))
}

function textOfString(value: string, depth: number): string {
  return depth < MAX_NESTED_DOCUMENTS && startsLikeJson(value) ? textOfJson(value, depth + 1) : textOfValue(value)
}
