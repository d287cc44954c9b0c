import { warn } from '../../runner/terminal/output.ts'
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { ClientOptions } from '../../systems/cluster/system/options.ts'
import { tlsFor, withTls } from '../../systems/cluster/tls.ts'
import { isInsideContainer } from '../../systems/compose/inside.ts'
import { openCluster } from './open-cluster.ts'

const SAVING_REQUESTS: ReadonlySet<string> = new Set(['backup', 'checkpoint', 'recover'])

/** Runs the client of a system. */
export async function clientCommand(name: string, words: readonly string[], options: ClientOptions): Promise<number> {
  const { system: plain, layout } = await openCluster(name, options)
  const system = withTls(plain, tlsFor(layout).tls !== undefined)
  const { membership } = system
  if (membership.runClient === undefined) throw new UsageError('bad-request', `${name} has no client.`)
  if (isInsideContainer() && SAVING_REQUESTS.has(words[0] ?? ''))
    warn('Files in a container are deleted with it. Run this command on the host, without docker compose.')
  const address = options.address === undefined ? undefined : addressIn(options.address)
  return membership.runClient(layout, system, { words, options, address })
}

function addressIn(text: string): Address {
  try {
    return parseAddress(text)
  } catch (error) {
    throw new UsageError('bad-address', `--address: ${(error as Error).message}.`)
  }
}
