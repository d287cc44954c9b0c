interface Group {
  /** Whether the group contains an unbounded quantifier. */
  repeats: boolean
  /** The first token of each alternative. */
  readonly beginnings: string[]
  isAtBeginning: boolean
}

const known = new Map<string, boolean>()

/**
 * Whether a regular expression may take time that grows exponentially with the text: it repeats what can itself match the
 * same text in several ways, as `(a+)+` and `(a|a)*` do.
 */
export function mayBeEndless(pattern: string, flags = ''): boolean {
  // Only these flags change how a pattern is read.
  const syntax = /[uv]/.exec(flags)?.[0] ?? ''
  const key = `${syntax}/${pattern}`
  let isIt = known.get(key)
  if (isIt === undefined) known.set(key, (isIt = repeatsAmbiguously(pattern, syntax)))
  return isIt
}

/** A class, an escaped character, the beginning of a group, or any other character. */
const TOKEN = /\[(?:\\.|[^\]\\])*\]|\\(?:[pPu]\{[^}]*\}|.)|\(\?(?:<?[=!]|:|<\w+>|[-ims]+:)|[^]/g
const UNBOUNDED = /^(?:[*+]|\{\d+,\}|\{\d*,?\d{2,}\})/

function repeatsAmbiguously(pattern: string, syntax: string): boolean {
  const groups: Group[] = [newGroup()]
  for (const { 0: token, index } of pattern.matchAll(TOKEN)) {
    const group = groups.at(-1)!
    const isRepeated = UNBOUNDED.test(pattern.slice(index + token.length, index + token.length + 8))
    if (token.startsWith('(')) groups.push(newGroup())
    else if (token === '|') group.isAtBeginning = true
    else if (token === ')') {
      groups.pop()
      if (isRepeated && (group.repeats || overlap(group.beginnings, syntax))) return true
      const around = groups.at(-1)
      if (around === undefined) return false
      around.repeats ||= group.repeats || isRepeated
      around.isAtBeginning = false
    } else {
      if (group.isAtBeginning && !'^$'.includes(token)) group.beginnings.push(token)
      group.isAtBeginning = false
      group.repeats ||= isRepeated
    }
  }
  return false
}

function newGroup(): Group {
  return { repeats: false, beginnings: [], isAtBeginning: true }
}

/** Whether a character may begin more than one of the alternatives. */
function overlap(beginnings: readonly string[], syntax: string): boolean {
  const seen = new Set<string>()
  for (const beginning of beginnings) {
    for (const character of charactersOf(beginning, syntax)) {
      if (seen.has(character)) return true
      seen.add(character)
    }
  }
  return false
}

function charactersOf(token: string, syntax: string): readonly string[] {
  try {
    const expression = new RegExp(`^${/^[*+?{}\])]$/.test(token) ? `\\${token}` : token}$`, `s${syntax}`)
    return CHARACTERS.filter((one) => expression.test(one))
  } catch {
    // The token is not a pattern by itself, as with a back reference or half of a nested class. It may match anything.
    return CHARACTERS
  }
}

const CHARACTERS = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code))
