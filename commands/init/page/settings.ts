/** Reads the literal settings of a configuration without running it. A build's output is a better source. */
import { tokenizer, tokTypes } from 'acorn'

interface Token {
  readonly type: unknown
  readonly value?: unknown
}

/** The texts and flags by their path, such as `nitro.preset`. An object that is no property's value adds no key. */
export function readSettings(source: string): ReadonlyMap<string, string> {
  const tokens = listTokens(source)
  const settings = new Map<string, string>()
  const keys: (string | undefined)[] = []
  for (const [index, { type, value }] of tokens.entries()) {
    const key = tokens[index - 1]?.type === tokTypes.colon ? String(tokens[index - 2]?.value) : undefined
    const isLiteral = type === tokTypes.string || type === tokTypes._true || type === tokTypes._false
    const isPlainTemplate = type === tokTypes.backQuote && tokens[index + 2]?.type === tokTypes.backQuote
    if (type === tokTypes.braceL || type === tokTypes.dollarBraceL) keys.push(key)
    else if (type === tokTypes.braceR) keys.pop()
    else if (key !== undefined && (isLiteral || isPlainTemplate))
      settings.set([...keys, key].filter(Boolean).join('.'), String(isLiteral ? value : tokens[index + 1]!.value))
  }
  return settings
}

function listTokens(source: string): readonly Token[] {
  const tokens: Token[] = []
  try {
    for (const token of tokenizer(source, { ecmaVersion: 'latest', sourceType: 'module' })) tokens.push(token)
  } catch (error) {
    // TypeScript has a few tokens that JavaScript lacks. The settings before the first of them still count.
    if (!(error instanceof SyntaxError)) throw error
  }
  return tokens
}
