export type Variables = Record<string, string>

const REFERENCE = /\$(?:\$|(\w+)|\{(\w+)(?:(:?[-+?])((?:[^{}]|\{[^{}]*\})*))?\})/g

/** Expands `$NAME`, `${NAME:-default}` and their relatives, as Compose and dotenv-expand do. */
export function expand(text: string, variables: Readonly<Variables>, onMissing?: (name: string) => void): string {
  return text.replaceAll(REFERENCE, (all, plain?: string, braced?: string, operator = '', word = '') => {
    if (all === '$$') return '$'
    const name = (plain ?? braced)!
    // Leaving the name out ends a cycle.
    const { [name]: value, ...others } = variables
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined
    if (operator.endsWith('+')) return isSet ? expand(word, variables, onMissing) : ''
    if (isSet) return expand(value!, others, onMissing)
    if (operator.endsWith('-')) return expand(word, variables, onMissing)
    onMissing?.(name)
    return ''
  })
}

/** Most validators ask for secrets of at least 32 characters. */
const MIN_SECRET_LENGTH = 32

/** The first that matches the name of a variable. */
const PLACEHOLDERS: readonly (readonly [name: RegExp, value: string])[] = [
  [/(?:URL|URI|ORIGINS?|ENDPOINT)$/, 'http://localhost:3000'],
  [/PORT$/, '3000'],
  [/(?:HOST(?:NAME)?|DOMAIN)$/, 'localhost'],
  [/(?:EMAIL|FROM|SENDER)(?:_ADDRESS)?$/, 'test@example.com'],
  [/(?:^|_)(?:ENABLED?|DISABLED?|USE|IS|SECURE|SSL|TLS|DEBUG)(?:_|$)/, 'false'],
  [/(?:^|_)ROUNDS?(?:_|$)/, '4'],
  [/(?:^|_)(?:EXP\w*|TTL|TIMEOUT|MAX|LIMIT|SIZE|MS|SECONDS|MINUTES|DAYS|WINDOW|INTERVAL)(?:_|$)/, '3600'],
  [/LOG_LEVEL$/, 'info'],
  [/REGION$/, 'us-east-1'],
]

/** A value that a variable of this name is likely to accept. Only a trial shows whether it does. */
export function placeholderFor(name: string): string {
  const match = PLACEHOLDERS.find(([pattern]) => pattern.test(name))
  return match?.[1] ?? `placeholder-${name.toLowerCase()}-`.padEnd(MIN_SECRET_LENGTH, 'x')
}

/** The words of an error report that look like names of environment variables, rather than error codes. */
export function variablesNamedIn(report: string): readonly string[] {
  const words = report.match(/\b[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b/g) ?? []
  return [...new Set(words)].filter((word) => !/^(?:ERR?_|UND_|NODE_|MODULE_NOT_FOUND$)/.test(word))
}
