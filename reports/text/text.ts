import type { Style } from './style.ts'

/**
 * Text layout for terminals. Untrusted text must first pass through {@link safe}, after which every character is one
 * column wide and none can move the cursor, change colours or reverse the text direction.
 */

/** Latin, Greek and Cyrillic letters, box drawing and the few signs the reports use are one column wide everywhere. */
const NARROW =
  /[ -~\u00a1-\u00ac\u00ae-\u02ff\u0370-\u03ff\u0400-\u0482\u048a-\u04ff\u2013\u2014\u2018-\u201d\u2026\u2190-\u2193\u2500-\u257f]/
const ESCAPED_UNICODE = new RegExp(`(?!${NARROW.source})[\\s\\S]`, 'gu')
const ESCAPED_ASCII = /[^ -~]/gu
/** The first colon of a word such as `::error::`, which GitHub Actions obeys if it comes to begin a line. */
const WORKFLOW_COMMAND = /(?<!\S):(?=:[a-z][a-z-]+(?:::| \w+=))/g

/** Escapes every character that is not printable and one column wide. */
export function safe(text: string, style: Style): string {
  return text.replace(style.unicode ? ESCAPED_UNICODE : ESCAPED_ASCII, escape).replace(WORKFLOW_COMMAND, escape)
}

/** For text that need not fit into columns: only what could control the terminal is escaped. */
export function printable(text: string, style: Style): string {
  return text
    .replace(style.unicode ? /(?!\t)[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu : /[^\t -~]/gu, escape)
    .replace(WORKFLOW_COMMAND, escape)
}

function escape(character: string): string {
  if (character === '\n') return '\\n'
  if (character === '\r') return '\\r'
  if (character === '\t') return '\\t'
  const code = character.codePointAt(0) ?? 0
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`
}

/** Truncates text to `width` columns, with an ellipsis. */
export function clip(text: string, width: number, ellipsis: string): string {
  if (text.length <= width) return text
  return width <= 0 ? '' : text.slice(0, width - 1) + ellipsis
}

/** Truncates names to a width. Names that would become identical show the part after their common prefix instead. */
export function clipNames(names: readonly string[], width: number, ellipsis: string): readonly string[] {
  const clipped = names.map((name) => clip(name, width, ellipsis))
  return names.map((name, index) => {
    const alike = names.filter((_, other) => clipped[other] === clipped[index])
    const shared = sharedBeginning(alike)
    return alike.length === 1 || shared === 0 ? clipped[index]! : clip(ellipsis + name.slice(shared), width, ellipsis)
  })
}

function sharedBeginning(names: readonly string[]): number {
  const [first = ''] = names
  let length = 0
  while (length < first.length && names.every((name) => name[length] === first[length])) length++
  return length
}

/** Lines of at most `width` columns, broken at spaces where there are any; later lines begin with `indent` spaces. */
export function wrap(text: string, width: number, indent = 0): readonly string[] {
  const lines: string[] = []
  let rest = text
  let room = width
  while (rest.length > room) {
    const space = rest.lastIndexOf(' ', room)
    // A word stays whole if it fits on the next line. A terminal can then link a source location, too.
    const word = /^ \S+/.exec(rest.slice(space))?.[0]
    const movesWord = word !== undefined && word.length <= width - indent && /\S/.test(rest.slice(0, space))
    const cut = space > room / 2 || movesWord ? space : room
    lines.push(rest.slice(0, cut).trimEnd())
    rest = rest.slice(cut).trimStart()
    room = width - indent
  }
  if (rest !== '' || lines.length === 0) lines.push(rest)
  return lines.map((line, index) => (index === 0 ? line : ' '.repeat(indent) + line))
}

/** Both on one line with the second at the right edge; on two lines if they don't fit. */
export function leftAndRight(left: string, right: string, width: number): readonly string[] {
  if (left.length > width) {
    const lines = wrap(left, width, 4)
    return [...lines.slice(0, -1), ...leftAndRight(lines.at(-1)!, right, width)]
  }
  if (right === '') return [left]
  const gap = width - left.length - right.length
  return gap >= 2 ? [left + ' '.repeat(gap) + right] : [left, right.padStart(Math.min(width, right.length + 4))]
}
