/** SMTP (RFC 5321), with PIPELINING, CHUNKING and AUTH. Simulated TLS does not encrypt, so STARTTLS changes nothing. */
import { asciiCase, Decoder, type Input, type Parsing, textOf } from './decoder.ts'
import type { StepReader, StepRequest } from './steps.ts'
import { concatBytes } from '../encoding/bytes.ts'

export type SmtpMessage =
  | { readonly type: 'command'; readonly verb: string; readonly argument: string }
  /** The answer to a challenge of AUTH. Its text is a secret, and is not kept. */
  | { readonly type: 'credentials' }
  /** Only the last part of a mail asks the server to accept it. */
  | { readonly type: 'content'; readonly bytes: Uint8Array; readonly isLast: boolean }
  | { readonly type: 'reply'; readonly code: number }

export const SEND_CREDENTIALS = 334
export const SEND_CONTENT = 354

const DOT = 46
const LINE_FEED = 10
/** Longer than both of the patterns below. */
const PREFIX_BYTES = 8

export function isSmtpGreeting(bytes: Uint8Array): boolean {
  return /^220[ -]/.test(textOf(bytes.subarray(0, PREFIX_BYTES)))
}

export function isSmtpHello(bytes: Uint8Array): boolean {
  return /^(?:EHLO|HELO)\b/i.test(textOf(bytes.subarray(0, PREFIX_BYTES)))
}

/** Must be given the replies too, because they say what the client sends next. */
export function smtpDecoder(): Decoder<SmtpMessage> {
  let lastCode = 0
  return new Decoder<SmtpMessage>(function* (input, from) {
    if (from === 'server') return { type: 'reply', code: (lastCode = yield* readReply(input)) }
    const prompt = lastCode
    lastCode = 0
    if (prompt === SEND_CONTENT) return { type: 'content', bytes: yield* readContent(input), isLast: true }
    const line = yield* input.line()
    if (prompt === SEND_CREDENTIALS) return { type: 'credentials' }
    const [word = '', ...rest] = line.split(' ')
    const verb = asciiCase(word, 'upper')
    if (verb !== 'BDAT') return { type: 'command', verb, argument: rest.join(' ') }
    return { type: 'content', bytes: yield* input.bytes(Number(rest[0])), isLast: /^last$/i.test(rest[1] ?? '') }
  })
}

function* readReply(input: Input): Parsing<number> {
  for (;;) {
    const [, code, separator] = /^(\d{3})([ -]|$)/.exec(yield* input.line()) ?? []
    if (code === undefined) throw new SyntaxError('invalid reply')
    if (separator !== '-') return Number(code)
  }
}

/** Reads up to the line that holds only a dot. A line can have any length and encoding. */
function* readContent(input: Input): Parsing<Uint8Array> {
  const lines: Uint8Array[] = []
  for (;;) {
    while (!input.unread.includes(LINE_FEED)) yield
    const line = yield* input.bytes(input.unread.indexOf(LINE_FEED) + 1)
    if (line[0] === DOT && line.length <= 3 && textOf(line).trim() === '.') return concatBytes(lines)
    lines.push(line[0] === DOT ? line.subarray(1) : line)
  }
}

/** A mail that a server has accepted. */
export interface Envelope {
  readonly sender: string
  readonly recipients: readonly string[]
  readonly content: Uint8Array
}

/** The address in the argument of MAIL or RCPT. */
export function addressIn(argument: string): string {
  return /<([^>]*)>/.exec(argument)?.[1] ?? /:\s*(\S*)/.exec(argument)?.[1] ?? ''
}

/** Follows one connection. The returned function gives the mail that the server accepts with a message, if any. */
export function acceptedMail(): (message: SmtpMessage) => Envelope | undefined {
  const pending: SmtpMessage[] = []
  let [sender, recipients, parts] = ['', [] as string[], [] as Uint8Array[]]
  return (message) => {
    if (message.type !== 'reply') return void pending.push(message)
    const request = pending.shift()
    if (request === undefined || message.code >= 300) return undefined
    if (request.type === 'command' && request.verb === 'MAIL')
      [sender, recipients, parts] = [addressIn(request.argument), [], []]
    if (request.type === 'command' && request.verb === 'RCPT') recipients.push(addressIn(request.argument))
    if (request.type !== 'content') return undefined
    parts.push(request.bytes)
    return request.isLast
      ? { sender, recipients: recipients.splice(0), content: concatBytes(parts.splice(0)) }
      : undefined
  }
}

const VERBS = new Set(['EHLO', 'HELO', 'STARTTLS', 'AUTH', 'MAIL', 'RCPT', 'DATA', 'RSET', 'NOOP', 'QUIT'])

function step(name: string, effect: StepRequest['effect'] = 'routine'): StepRequest {
  return { label: name, key: name, effect }
}

/** A connection that breaks anywhere between MAIL and the content loses the mail alike, so one step stands for all. */
function stepOf(message: SmtpMessage): StepRequest {
  if (message.type === 'content') return message.isLast ? step('send mail', 'commit') : step('BDAT')
  if (message.type !== 'command') return step('AUTH')
  if (message.verb === 'MAIL') return step('MAIL FROM', 'write')
  return step(VERBS.has(message.verb) ? message.verb : 'SMTP command')
}

/** A step of content begins with its first bytes, so that a large mail is one step. */
export function smtpSteps(): StepReader {
  const decoder = smtpDecoder()
  const pending: StepRequest[] = []
  let content: 'next' | 'begun' | undefined
  return {
    request: (bytes) => {
      const steps = content === 'next' ? [step('send mail', 'commit')] : []
      if (content === 'next') content = 'begun'
      for (const message of decoder.push('client', bytes)) {
        if (content === undefined) steps.push(stepOf(message))
        content = undefined
      }
      pending.push(...steps)
      return steps
    },
    response: (bytes) =>
      decoder.push('server', bytes).map((message) => {
        if (message.type === 'reply' && message.code === SEND_CONTENT) content = 'next'
        return { request: pending.shift() ?? step('SMTP greeting') }
      }),
  }
}
