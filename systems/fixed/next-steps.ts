import { quoted } from '../../reports/text/quoted.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { apiTokenFileOf } from '../cluster/api-token.ts'
import { authorityFileOf } from '../cluster/client-service.ts'
import type { Layout } from '../cluster/layout.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { isInsecure } from '../cluster/tls.ts'
import { readPublished } from '../compose/published.ts'
import { systemNodeOf } from './host-options.ts'
import { nodeFilesHere } from './server-file.ts'

/** The option of curl that sends the token, with a space after it. Empty if the API needs none. */
export function credentialOf(layout: Layout): string {
  return isInsecure(layout) ? '' : `-u ":$(cat ${quoted(apiTokenFileOf(layout))})" `
}

/** A request to the first node that serves HTTP. Empty if none does. */
export function httpSteps(layout: Layout, system: DeployedSystem): readonly string[] {
  const files = nodeFilesHere(layout, system).filter(({ http, state }) => http !== undefined && state === undefined)
  if (files.length === 0) return []
  const published = readPublished(layout)
  const addresses = published ?? files.map(({ http }) => http!)
  const hasHttps = published === undefined && !isLoopback(addresses[0]!) && !isInsecure(layout)
  const [url, ...others] = addresses.map((address) => nodeUrl(address, hasHttps ? 'https' : 'http'))
  const authority = hasHttps ? `--cacert ${quoted(authorityFileOf(layout))} ` : ''
  const credential = hasHttps || published !== undefined ? credentialOf(layout) : ''
  const reads = systemNodeOf(layout, system, files[0]!)
    .http()!
    .routes.filter(({ method }) => method === 'GET')
  const path = (reads.find((route) => !route.path.includes(':')) ?? reads[0])?.path ?? '/'
  const alternatives = others.length === 0 ? '' : `   # or ${others.join(', ')}`
  return [`curl ${authority}${credential}${url}${path}${alternatives}`]
}
