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
export function mayBeEndless(pattern: string): boolean {
  let isIt = known.get(pattern)
  if (isIt === undefined) known.set(pattern, (isIt = repeatsAmbiguously(pattern)))
  return isIt
}

/** A class, an escaped character, the beginning of a group, or any other character. */
const TOKEN = /\[(?:\\.|[^\]\\])*\]|\\(?:[pPu]\{[^}]*\}|.)|\(\?(?:<?[=!]|:|<\w+>|[-ims]+:)|[^]/g
const UNBOUNDED = /^(?:[*+]|\{\d+,\}|\{\d*,?\d{2,}\})/

function repeatsAmbiguously(pattern: string): boolean {
  const groups: Group[] = [newGroup()]
  for (const { 0: token, index } of pattern.matchAll(TOKEN)) {
    const group = groups.at(-1)!
    const isRepeated = UNBOUNDED.test(pattern.slice(index + token.length, index + token.length + 8))
    if (token.startsWith('(')) groups.push(newGroup())
    else if (token === '|') group.isAtBeginning = true
    else if (token === ')') {
      groups.pop()
      if (isRepeated && (group.repeats || overlap(group.beginnings))) return true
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
function overlap(beginnings: readonly string[]): boolean {
  const seen = new Set<string>()
  for (const beginning of beginnings) {
    const expression = new RegExp(`^${/^[*+?{}\])]$/.test(beginning) ? `\\${beginning}` : beginning}$`, 's')
    for (const character of CHARACTERS.filter((one) => expression.test(one))) {
      if (seen.has(character)) return true
      seen.add(character)
    }
  }
  return false
}

const CHARACTERS = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code))
