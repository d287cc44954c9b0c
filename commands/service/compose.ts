import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { readYaml } from './package-file.ts'

/** A service of a Compose file. */
export interface Container {
  readonly name: string
  /** Empty for a service that is built from the project. */
  readonly image: string
  readonly env: Readonly<Record<string, string>>
  /** The ports that it has on localhost. */
  readonly ports: readonly string[]
  /** The SQL files that initialize a database. */
  readonly schemaFiles: readonly string[]
}

type Service = Partial<Record<'image' | 'build' | 'environment' | 'ports' | 'volumes', unknown>>

const FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

/** Reads the first Compose file in these folders. */
export function readCompose(
  folders: readonly string[],
  variables: Readonly<Record<string, string>>,
): readonly Container[] {
  const path = folders.flatMap((folder) => FILES.map((name) => join(folder, name))).find((one) => existsSync(one))
  if (path === undefined) return []
  const expand = (value: unknown): string =>
    String(value).replaceAll(/\$(?:\$|(\w+)|\{(\w+)(?::?-([^}]*)|[^}]*)\})/g, (all, plain, braced, fallback = '') =>
      all === '$$' ? '$' : variables[plain ?? braced] || fallback,
    )
  // Ports and volumes have a short form and a long one.
  const pairs = (list: unknown): string[] =>
    ([list ?? []].flat() as Record<string, unknown>[]).map((item) =>
      expand(item?.['target'] ? `${item['published'] ?? item['source']}:${item['target']}` : item),
    )
  const { services } = readYaml(path) as { readonly services?: Record<string, Service | null> }
  return Object.entries(services ?? {}).map(([name, service]) => {
    const { image = '', build, environment, ports, volumes } = service ?? {}
    const entries = Array.isArray(environment)
      ? environment.map((line) => String(line).split(/=(.*)/s))
      : Object.entries(environment ?? {})
    return {
      name,
      image: build ? '' : expand(image),
      env: Object.fromEntries(entries.map(([key, value]) => [key, expand(value ?? '')]).filter(([, value]) => value)),
      ports: pairs(ports).flatMap((pair) => pair.split(':').at(-2) ?? []),
      schemaFiles: pairs(volumes)
        .filter((pair) => pair.includes(':/docker-entrypoint-initdb.d'))
        .flatMap((pair) => sqlFilesAt(resolve(dirname(path), pair.split(':')[0]!))),
    }
  })
}

/** A SQL file, or those below a folder in the order of their names. */
export function sqlFilesAt(path: string): readonly string[] {
  if (!existsSync(path)) return []
  const names = statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: 'utf8' }).sort() : ['']
  return names.map((name) => join(path, name)).filter((file) => file.endsWith('.sql'))
}
