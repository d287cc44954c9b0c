/** Collects the credentials that a report could quote, so that it can mask them wherever they appear. */
import { isSecretName } from '../../sim/secrets/policy.ts'
import { forEachLeaf } from '../../services/operations/data/values.ts'
import { bodyOf, type ObservedRequest } from '../hub/requests.ts'

export class KnownSecrets {
  /** The values of the secret variables of the suite's processes, each with its name. */
  readonly variables = new Map<string, string>()
  readonly credentials = new Set<string>()

  learn(variables: Iterable<readonly [value: string, name: string]>, requests: readonly ObservedRequest[]): void {
    for (const [value, name] of variables) this.variables.set(value, name)
    for (const request of requests) this.learnFrom(request)
  }

  private learnFrom({ captured: { request, response }, calls }: ObservedRequest): void {
    const headers = [request, response, ...calls.map((call) => call.request)].flatMap((message) => message.headers)
    for (const [name, value] of headers.filter(([one]) => isSecretName(one))) {
      const cookies = value
        .split(';', name === 'set-cookie' ? 1 : undefined)
        .map((pair) => pair.slice(pair.indexOf('=') + 1))
      for (const credential of name.endsWith('cookie') ? cookies : [value]) this.add(credential)
    }
    forEachLeaf([bodyOf(request), bodyOf(response)], '', (leaf, path) => isSecretName(path) && this.add(String(leaf)))
  }

  /** A test's password is often a word such as "password", which is also a part of routes and columns. */
  private add(credential: string): void {
    if (!/^(?:\w+ )?[a-z_-]{1,16}$/i.test(credential)) this.credentials.add(credential)
  }
}
