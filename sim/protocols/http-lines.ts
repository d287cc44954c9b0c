/** The first lines of HTTP/1 messages (RFC 9112). Texts have one character for each byte. */

export interface RequestLine {
  readonly method: string
  /** The path with its query. */
  readonly target: string
}

export interface StatusLine {
  readonly minorVersion: number
  readonly status: number
  readonly statusText: string
}

export const SWITCHING_PROTOCOLS = 101

const REQUEST_LINE = /^([A-Z-]+) (\S+) HTTP\/1\.[01](?=\r?\n|\r?$)/
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: ([^\r\n]*))?(?=\r?\n|\r?$)/
const END_OF_HEAD = '\r\n\r\n'

/** Undefined unless the text begins with a request line. */
export function readRequestLine(text: string): RequestLine | undefined {
  const [, method, target] = REQUEST_LINE.exec(text) ?? []
  return method === undefined ? undefined : { method, target: target! }
}

/** Undefined unless the text begins with a status line. */
export function readStatusLine(text: string): StatusLine | undefined {
  const [, minorVersion, status, statusText = ''] = STATUS_LINE.exec(text) ?? []
  return status === undefined ? undefined : { minorVersion: Number(minorVersion), status: Number(status), statusText }
}

/** Whether another response to the same request follows, as after 100 Continue and 103 Early Hints. */
export function isInterim(status: number): boolean {
  return status < 200 && status !== SWITCHING_PROTOCOLS
}

/** As much of the head of a final response as a text has. */
export interface FinalHead {
  /** Undefined if it does not begin with a status line. */
  readonly status: number | undefined
  readonly text: string
  readonly isComplete: boolean
}

/** Skips the interim responses at the start of what a server has sent. Undefined if nothing else has begun. */
export function findFinalHead(sent: string): FinalHead | undefined {
  for (let start = 0; start < sent.length;) {
    const end = sent.indexOf(END_OF_HEAD, start)
    const text = sent.slice(start, end < 0 ? undefined : end)
    const status = readStatusLine(text)?.status
    if (status === undefined || !isInterim(status)) return { status, text, isComplete: end >= 0 }
    if (end < 0) return undefined
    start = end + END_OF_HEAD.length
  }
  return undefined
}
