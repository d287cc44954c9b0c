/** Computes the signatures of requests and of cookies. */
import { createHmac } from 'node:crypto'
import type { Signature } from './journey.ts'
import { keyBytes } from './jwt.ts'
import { mapValues } from './leaves.ts'

export interface Signed {
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array
  readonly timeMs: number
}

function withValues(template: string, { headers, timeMs }: Signed): string {
  return template.replaceAll(/<(seconds|milliseconds|header:[^<>]+)>/g, (_all, name: string) => {
    if (name === 'seconds') return String(Math.floor(timeMs / 1000))
    return name === 'milliseconds' ? String(Math.floor(timeMs)) : (headers[name.slice('header:'.length)] ?? '')
  })
}

/** `signature.key` is the key itself, not a reference. */
export function digestOf({ key, keyEncoding, algorithm, content }: Omit<Signature, 'headers'>, signed: Signed): Buffer {
  const hmac = createHmac(algorithm, keyBytes(key, keyEncoding))
  for (const [index, text] of content.split('<body>').entries()) {
    if (index > 0) hmac.update(signed.body)
    hmac.update(withValues(text, signed))
  }
  return hmac.digest()
}

/** The headers that a request gets if it is sent at this time. */
export function signatureHeaders(signature: Signature, now: Signed): Record<string, string> {
  const signed = { ...now, timeMs: now.timeMs - 1000 * (signature.ageSeconds ?? 0) }
  const digest = digestOf(signature, signed).toString(signature.encoding)
  return mapValues(signature.headers, (template) => withValues(template, signed).replaceAll('<signature>', digest))
}

export function cookieSignatureOf(text: string, key: string, isPadded: boolean): string {
  const signature = createHmac('sha256', key).update(text).digest('base64')
  return isPadded ? signature : signature.replace('=', '')
}
