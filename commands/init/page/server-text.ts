/** The source text that runs a page's real server and its stores. */
import { join } from 'node:path'
import type { Detected } from '../../service/detect.ts'
import { factoriesOf, pathLiteral, servicesText } from '../../service/services-text.ts'
import { type BuiltServer, SERVER_HOST } from './frameworks.ts'
import type { BackendText } from './test-text.ts'

export function serverText(root: string, detected: Detected, copies: BuiltServer['copies'] = []): BackendText {
  const folder = join(root, 'simulation')
  const urlOf = (path: string): string => `new URL(${pathLiteral(folder, path)}, import.meta.url)`
  const readFile = (path: string): string => `readFileSync(${urlOf(path)}, 'utf8')`
  const copying = copies.map(
    ({ from, to }) =>
      `cpSync(${urlOf(from)}, ${urlOf(to)}, { recursive: true, force: false, preserveTimestamps: true })`,
  )
  const hasSchemaFiles = detected.servers.some(({ schemaFiles }) => schemaFiles.length > 0)
  const fileFunctions = [...(copies.length > 0 ? ['cpSync'] : []), ...(hasSchemaFiles ? ['readFileSync'] : [])]
  const declarations = [
    ...(copies.length > 0 ? ['// The build does not put the static files beside the server.', ...copying, ''] : []),
    servicesText(detected, { port: undefined }, folder, readFile, SERVER_HOST),
  ]
  return {
    imports: [...importOf(fileFunctions, 'node:fs'), ...importOf(factoriesOf(detected), 'petrel/testing')],
    declarations: declarations.join('\n'),
    nodes: 'roles: { tab },\n  services,',
  }
}

function importOf(names: readonly string[], module: string): readonly string[] {
  return names.length === 0 ? [] : [`import { ${names.join(', ')} } from '${module}'`]
}
