import { isInterim, readStatusLine } from '../../../../sim/protocols/http-lines.ts'
import { type Head, type Listener, undiciError } from './exchange.ts'

const MAX_HEAD_BYTES = 16_384
const EMPTY_LINE = Buffer.from('\r\n\r\n')
const LINE_END = Buffer.from('\r\n')

type State = 'head' | 'body' | 'body-until-close' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailers' | 'done'

/** An incremental parser for one HTTP/1.1 response. */
export class AnswerParser {
  /** Whether the connection can serve another request after this one. */
  keepsAlive = true
  /** The server's keep-alive timeout, if it sent one. */
  keptMs: number | undefined
  private readonly listener: Listener
  /** The response to a HEAD request has no body, regardless of its headers. */
  private readonly isForHead: boolean
  private state: State = 'head'
  /** Incomplete input left over from the last read. */
  private rest: Buffer | undefined
  /** Bytes remaining in the body or the current chunk. */
  private bytesLeft = 0

  constructor(listener: Listener, isForHead: boolean) {
    this.listener = listener
    this.isForHead = isForHead
  }

  get isInBody(): boolean {
    return this.state !== 'head'
  }

  /** Returns false if the listener applies backpressure. Throws on invalid HTTP. */
  read(bytes: Buffer): boolean {
    let rest = this.rest === undefined ? bytes : Buffer.concat([this.rest, bytes])
    this.rest = undefined
    let hasRoom = true
    while (rest.length > 0) {
      // Data after the end of the response is a protocol error.
      if (this.state === 'done') throw protocolError()
      if (this.state === 'body' || this.state === 'chunk' || this.state === 'body-until-close') {
        const part = rest.length > this.bytesLeft ? rest.subarray(0, this.bytesLeft) : rest
        rest = rest.subarray(part.length)
        this.bytesLeft -= part.length
        hasRoom = this.listener.onData(part)
        if (this.bytesLeft === 0) {
          if (this.state === 'body') this.end()
          else this.state = 'chunk-end'
        }
        continue
      }
      const length = this.readLines(rest)
      if (length === 0) {
        if (rest.length > MAX_HEAD_BYTES) throw undiciError('Headers Overflow Error', 'UND_ERR_HEADERS_OVERFLOW')
        this.rest = rest
        break
      }
      rest = rest.subarray(length)
    }
    return hasRoom
  }

  /** Handles the end of the connection. Returns false if the response is incomplete. */
  close(): boolean {
    if (this.state === 'body-until-close') this.end()
    return this.state === 'done'
  }

  /** Parses the head, a chunk delimiter or a trailer. Returns the bytes consumed, or 0 if more input is needed. */
  private readLines(bytes: Buffer): number {
    if (this.state === 'head') {
      const length = bytes.indexOf(EMPTY_LINE)
      if (length < 0) {
        if (!'HTTP/1.'.startsWith(bytes.toString('latin1', 0, 7))) throw protocolError()
        return 0
      }
      this.readHead(bytes.toString('latin1', 0, length).split('\r\n'))
      return length + EMPTY_LINE.length
    }
    const length = bytes.indexOf(LINE_END)
    if (length < 0) return 0
    const line = bytes.toString('latin1', 0, length)
    if (this.state === 'chunk-size') {
      if (!/^[\da-f]+ *(?:;.*)?$/i.test(line)) throw protocolError()
      this.bytesLeft = Number.parseInt(line, 16)
      this.state = this.bytesLeft === 0 ? 'trailers' : 'chunk'
    } else if (this.state === 'chunk-end') this.state = 'chunk-size'
    else if (line === '') this.end()
    return length + LINE_END.length
  }

  private readHead([first, ...lines]: readonly string[]): void {
    const statusLine = readStatusLine(first!)
    if (statusLine === undefined) throw protocolError()
    const { minorVersion, status, statusText: words } = statusLine
    if (status === 101) throw undiciError('bad upgrade', 'UND_ERR_SOCKET', 'SocketError')
    if (isInterim(status)) return
    const headers = lines.flatMap(nameAndValue)
    this.expectBody(status, minorVersion === 1, headers)
    const hasBody = this.state !== 'done'
    this.listener.onHead({ status, words, headers })
    if (!hasBody) this.listener.onEnd()
  }

  private expectBody(status: number, isHttp11: boolean, headers: Head['headers']): void {
    let length: number | undefined
    let isChunked = false
    this.keepsAlive = isHttp11
    for (let index = 0; index < headers.length; index += 2) {
      const value = headers[index + 1]!
      switch (headers[index]!.toLowerCase()) {
        case 'content-length':
          if (!/^\d+$/.test(value)) throw protocolError()
          length = Number(value)
          break
        case 'transfer-encoding':
          isChunked = /\bchunked$/i.test(value)
          break
        case 'connection':
          this.keepsAlive = isHttp11 ? !/\bclose\b/i.test(value) : /\bkeep-alive\b/i.test(value)
          break
        case 'keep-alive': {
          const seconds = /timeout=(\d+)/.exec(value)?.[1]
          if (seconds !== undefined) this.keptMs = Number(seconds) * 1000
          break
        }
      }
    }
    if (this.isForHead || status === 204 || status === 304 || (!isChunked && length === 0)) this.state = 'done'
    else if (isChunked) this.state = 'chunk-size'
    else {
      this.state = length === undefined ? 'body-until-close' : 'body'
      this.bytesLeft = length ?? Number.POSITIVE_INFINITY
      if (length === undefined) this.keepsAlive = false
    }
  }

  private end(): void {
    this.state = 'done'
    this.listener.onEnd()
  }
}

function nameAndValue(line: string): readonly [string, string] {
  const colon = line.indexOf(':')
  if (colon < 1) throw protocolError()
  return [line.slice(0, colon), line.slice(colon + 1).trim()]
}

function protocolError(): Error {
  const message = 'Response does not match the HTTP/1.1 protocol'
  return undiciError(message, 'HPE_INVALID_CONSTANT', 'HTTPParserError')
}
