/** Errors are recognised by their fields, because a client in its own file has its own `Error` classes. */
type Thrown = Readonly<Record<string, unknown>>

const MAX_CAUSES = 10
const PROGRAMMING_ERROR = /^(?:Type|Reference|Range|Syntax|URI|Eval|Usage)Error$/
const FATAL_CODE = /^(?:ERR_ASSERTION|ERR_PETREL_\w+|(?:ERR_)?MODULE_NOT_FOUND)$/
/** The `errno` codes that faults of the network and of the disk cause. */
const FAULT_ERRNO =
  /^E(?:CONN(?:ABORTED|REFUSED|RESET)|(?:HOST|NET)(?:DOWN|UNREACH)|NETRESET|NOTCONN|(?:SOCKET)?TIMEDOUT|TIMEOUT|PIPE|PROTO|ADDRNOTAVAIL|AI_AGAIN|NOTFOUND|SERVFAIL|CANCEL+ED|IO|NOSPC)$/
const NETWORK_CODE = /^(?:UND_ERR_(?!INVALID)\w+|HPE_\w+|ABORT_ERR)$/
const NOT_A_FAULT = /^(?:ENOTFOUND|ENOENT|EACCES|EEXIST|EINVAL|EISDIR|ENOTDIR|ER_\w+|UND_ERR_INVALID\w+)$/
/** How database, broker and gRPC clients report a lost connection or a timeout. */
const DISCONNECTED =
  /^(?:57P0[123]|08\w{3}|CONNECTION_\w+|PROTOCOL_CONNECTION_LOST|ERR_CANCELED|ERR_STREAM_PREMATURE_CLOSE) |Mongo(?:Network|ServerSelection)|MaxRetriesPerRequest|(?:Connection|Socket|Channel) (?:terminated|(?:is )?closed)|(?:Query read|Command) time|\d (?:UNAVAILABLE|DEADLINE_EXCEEDED):/
/** `fetch` reports network errors as TypeErrors. */
const FETCH_FAILURE = /^(?:fetch failed|terminated|Failed to fetch|network error)$/
/** What `JSON.parse` says about a response that a closed connection cut off. */
const TRUNCATED_JSON =
  /^(?:Unexpected end of JSON input|(?:Unterminated|Expected|No number|Exponent|Bad Unicode).* JSON at position)/

/**
 * Returns the failed assertion, programming error or unsupported API behind an error that a client threw. Returns
 * undefined for errors that faults can cause in correct code, which leave the outcome of the operation unknown.
 */
export function bugBehind(error: unknown): Error | undefined {
  const causes = causesOf(error)
  const bug = causes.find(isFatal) ?? (causes.some(isNetworkError) ? undefined : causes.find(isProgrammingError))
  return bug as Error | undefined
}

/** Whether a fault can explain an error. An unknown host name is a mistake in the test. */
export function isConnectionFailure(error: unknown): boolean {
  const causes = causesOf(error)
  const isMistake = (cause: Thrown): boolean => isFatal(cause) || NOT_A_FAULT.test(String(cause['code']))
  const isDisconnect = ({ name, code, message }: Thrown): boolean => DISCONNECTED.test(`${code} ${name} ${message}`)
  return !causes.some(isMistake) && causes.some((cause) => isNetworkError(cause) || isDisconnect(cause))
}

/** The message of an error followed by those of its causes: `fetch failed` alone explains nothing. */
export function messageOf(error: unknown): string {
  const messages = causesOf(error)
    .map(({ message }) => message)
    .filter((text) => typeof text === 'string' && text !== '')
  return messages.length === 0 ? String(error) : [...new Set(messages)].join(': ')
}

/** The first paragraph of an error's message. Testing Library adds the whole document after it. */
export function shortMessageOf(error: unknown): string {
  return messageOf(error).split('\n\n', 1)[0]!
}

/** Whether a query of Testing Library found no element, or several. */
export function isQueryFailure(error: unknown): boolean {
  return (error as Error | undefined)?.name === 'TestingLibraryElementError'
}

function causesOf(error: unknown): readonly Thrown[] {
  const causes: Thrown[] = []
  const pending = [error]
  while (pending.length > 0 && causes.length < MAX_CAUSES) {
    const next = pending.shift()
    if (typeof next !== 'object' || next === null) continue
    const { cause, errors } = next as Thrown
    causes.push(next as Thrown)
    pending.push(cause, ...(Array.isArray(errors) ? errors.slice(0, MAX_CAUSES) : []))
  }
  return causes
}

function isFatal(error: Thrown): boolean {
  const { name, code, message } = error
  const isMatcherFailure = 'matcherResult' in error || ('actual' in error && 'expected' in error)
  return (
    isMatcherFailure ||
    /Assertion|^InvariantError$/.test(String(name)) ||
    FATAL_CODE.test(String(code)) ||
    String(message).startsWith('Invalid Chai property')
  )
}

function isNetworkError({ name, code, message }: Thrown): boolean {
  if (name === 'AbortError' || name === 'TimeoutError') return true
  if (FAULT_ERRNO.test(String(code)) || NETWORK_CODE.test(String(code))) return true
  return (name === 'SyntaxError' ? TRUNCATED_JSON : FETCH_FAILURE).test(String(message))
}

function isProgrammingError({ name }: Thrown): boolean {
  return PROGRAMMING_ERROR.test(String(name))
}
