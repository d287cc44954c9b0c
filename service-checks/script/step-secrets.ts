import { textOf } from '../../sim/protocols/decoder.ts'
import { httpDecoder, type HttpMessage } from '../../sim/protocols/http.ts'
import { withoutIds } from '../../sim/protocols/steps.ts'
import { markedCredentialsIn, namedValuesIn, withoutScheme } from '../../sim/secrets/policy.ts'

const HTTP_REQUEST = /^[A-Z]{3,7} \//
const METHOD_BYTES = 9
const MIN_LENGTH = 6
/** A test's password is often a word such as "password", which is also a part of routes. */
const WORD = /^[a-z_-]{1,16}$/i

/**
 * Keeps the credentials of requests out of the names of steps, which replay tokens and baselines store. A name already
 * has `:id` for anything that looks generated, so this matters for a credential such as a passphrase.
 */
export class StepSecrets {
  private readonly credentials = new Set<string>()
  private readonly plannedSteps: string[] = []
  private readonly decoders = new WeakMap<object, ReturnType<typeof httpDecoder>>()

  /** A token of an earlier release has the credential in its step, which must keep that name. */
  expect(step: string): void {
    this.plannedSteps.push(step)
  }

  /** Reads what the client of a connection writes. */
  learn(connection: object, bytes: Uint8Array): void {
    const beginsRequest = HTTP_REQUEST.test(textOf(bytes.subarray(0, METHOD_BYTES)))
    if (beginsRequest && !this.decoders.has(connection)) this.decoders.set(connection, httpDecoder())
    const decoder = this.decoders.get(connection)
    if (decoder === undefined) return
    for (const request of decoder.push('client', bytes)) this.search(request)
    // A request is a step from its first write on, and its body may never end.
    const unfinished = beginsRequest ? decoder.partial('client') : undefined
    if (unfinished !== undefined) this.search(unfinished)
  }

  mask(name: string): string {
    let masked = name
    for (const credential of this.credentials) masked = masked.replaceAll(credential, '[secret]')
    return masked
  }

  private search(message: HttpMessage): void {
    if (message.type !== 'request') return
    const headers = message.headers.map(([name, value]) => `${name}: ${value}`)
    const text = [message.path, ...headers, '', textOf(message.body)].join('\r\n')
    for (const mention of [...namedValuesIn(text), ...markedCredentialsIn(text)]) {
      const { value } = withoutScheme(mention.value)
      const staysInNames = value.length >= MIN_LENGTH && withoutIds(value) === value
      const isPlanned = this.plannedSteps.some((step) => step.includes(value))
      if (staysInNames && !WORD.test(value) && !isPlanned) this.credentials.add(value)
    }
  }
}
