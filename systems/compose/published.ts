/** Records that a directory runs in containers, and at which ports this host reaches them. */
import { join } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import { replaceDurably } from '../../runtime/disk/durable.ts'
import { formatAddress, parseAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** The file is outside `configuration`, so that commands inside the containers do not see it. */
function publishedFileOf({ directory }: Layout): string {
  return join(directory, 'published-addresses')
}

export function composeFileOf({ directory }: Layout): string {
  return join(directory, 'compose.yaml')
}

export function composeCommandOf(layout: Layout): string {
  return `docker compose -f ${quoted(composeFileOf(layout))}`
}

export function runsInContainers(layout: Layout): boolean {
  return pathExists(publishedFileOf(layout))
}

export function writePublished(layout: Layout, addresses: readonly Address[]): void {
  replaceDurably(publishedFileOf(layout), `${addresses.map(formatAddress).join('\n')}\n`)
}

/** Undefined unless the directory runs in containers. */
export function readPublished(layout: Layout): readonly Address[] | undefined {
  if (!runsInContainers(layout)) return undefined
  const file = publishedFileOf(layout)
  const lines = readText(file, MOST_CONFIGURATION_BYTES).match(/\S+/g) ?? []
  try {
    return lines.map((line) => parseAddress(line))
  } catch (error) {
    throw new UsageError('bad-configuration', `${file}: ${(error as Error).message}.`)
  }
}

/** Throws if the directory runs in containers, and names the Compose command to use instead. */
export function refuseContainers(layout: Layout, composeArguments: readonly string[]): void {
  if (!runsInContainers(layout)) return
  const command = [composeCommandOf(layout), ...composeArguments.map((word) => quoted(word))].join(' ')
  throw new UsageError('in-containers', `${layout.directory} runs in containers. Use: ${command}`)
}
