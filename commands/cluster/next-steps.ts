/** The commands that `setup` and `up` suggest for a first result. */
import { resolve } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { defaultDirectory, type Layout } from '../../systems/cluster/layout.ts'
import { nodesHere } from '../../systems/cluster/ring/node-files.ts'
import { type AnySystem, hasBackupFiles } from '../../systems/cluster/system/system.ts'
import { composeCommandOf, readPublished, runsInContainers } from '../../systems/compose/published.ts'
import { apiTokenFileOf } from '../../systems/cluster/api-token.ts'
import { isInsecure } from '../../systems/cluster/tls.ts'

export function describeClusterUse(layout: Layout, system: AnySystem): string {
  const backup = hasBackupFiles(system) ? `backup ${system.name}.backup` : `checkpoint ${system.name}-backup`
  const backupSteps = runsInContainers(layout) ? [clientCommandOf(layout, system.name, backup)] : []
  return describeSteps(layout, [...clusterSteps(layout, system), ...backupSteps])
}

export function describePipelineUse(layout: Layout, system: string): string {
  const data = `${system}-input`
  return describeSteps(layout, [
    `petrel data ${system} --out ${data}`,
    clientCommandOf(layout, system, `--data ${data} --results answers`),
  ])
}

function clusterSteps(layout: Layout, system: AnySystem): readonly string[] {
  const client = (request: string): string => clientCommandOf(layout, system.name, request)
  const published = readPublished(layout)?.[0]
  if (system.membership === 'fixed') {
    if (published === undefined) return [client('set bird petrel'), `${client('--http 8080')}   # serves a web page`]
    const page = nodeUrl(published, 'http')
    const credential = isInsecure(layout) ? '' : `-u ":$(cat ${quoted(apiTokenFileOf(layout))})" `
    return [`curl ${credential}-X PUT -d '{"value":"petrel"}' '${page}/api/value?key=bird'   # or open ${page}`]
  }
  if (system.access !== undefined) return [`${client('login')}   # prints a link to the web page`]
  const url = published === undefined ? nodesHere(layout, system)[0]?.url : nodeUrl(published, system.scheme)
  // With TLS, a browser would need a client certificate.
  const pageHint = system.scheme === 'http' && url !== undefined ? `   # see the ring at ${url}/ui` : ''
  return [client('set bird petrel') + pageHint]
}

export function startCommandOf(layout: Layout): string {
  return `${composeCommandOf(layout)} up --build --wait`
}

export function clientCommandOf({ directory }: Layout, system: string, request: string): string {
  const isDefault = directory === resolve(defaultDirectory(system))
  return `petrel client ${system} ${request}${isDefault ? '' : ` --directory ${quoted(directory)}`}`
}

function describeSteps(layout: Layout, steps: readonly string[]): string {
  const lines = runsInContainers(layout)
    ? ['Next:', startCommandOf(layout), ...steps]
    : ['Next, in another terminal:', ...steps]
  return lines.join('\n  ')
}
