import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { isMap } from 'yaml'
import { readText } from '../../runtime/text/read-text.ts'
import { readYamlDocument } from './package-file.ts'
import { expand, type Variables } from './variables.ts'

/** A service of a Compose file. Paths are absolute. */
export interface Container {
  readonly name: string
  /** For a service that is built, the image that its Dockerfile starts from. */
  readonly image: string
  /** The folder from which it is built. */
  readonly context: string | undefined
  /** Whether it is built from a file that is simply named Dockerfile. */
  readonly hasMainDockerfile: boolean
  readonly env: Readonly<Variables>
  readonly envFiles: readonly string[]
  /** The ports that it has on localhost. */
  readonly ports: readonly string[]
  /** The files that initialize a database, in the order in which its image runs them. */
  readonly initFiles: readonly string[]
  /** The settings that affect the service and are not followed. */
  readonly unread: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>

const FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']
const UNREAD = ['command', 'entrypoint', 'extends', 'secrets', 'configs']
const INIT_FOLDER = '/docker-entrypoint-initdb.d'

/** Reads the first Compose file in these folders, with its override file. */
export function readCompose(folders: readonly string[], variables: Readonly<Variables>): readonly Container[] {
  const path = folders.flatMap((folder) => FILES.map((name) => join(folder, name))).find((one) => existsSync(one))
  if (path === undefined) return []
  const overrides = ['yaml', 'yml'].map((extension) => path.replace(/\.ya?ml$/, `.override.${extension}`))
  const files = [path, ...overrides.filter((one) => existsSync(one)).slice(0, 1)].map(readYamlDocument)
  const [base, override] = files
  if (override !== undefined) applyMergeTags(override.document.contents, base!.value, override.value)
  const documents = files.map(
    ({ value }) => (value as { readonly services?: Record<string, Fields | null> }).services ?? {},
  )
  const names = new Set(documents.flatMap((services) => Object.keys(services)))
  return [...names].map((name) => {
    const layers = documents.map((services) => services[name] ?? {})
    return containerOf(name, layers, dirname(path), variables)
  })
}

/** Removes from `base` what the override's node tags with `!override`, and from both what it tags with `!reset`. */
function applyMergeTags(node: unknown, base: unknown, override: unknown): void {
  if (!isMap<unknown, { readonly tag?: string }>(node)) return
  for (const { key, value } of node.items) {
    const name = String(key)
    if (value?.tag === '!reset') removeEntry(override, name)
    if (value?.tag === '!reset' || value?.tag === '!override') removeEntry(base, name)
    else applyMergeTags(value, detachEntry(base, name), detachEntry(override, name))
  }
}

/** Replaces an entry by a copy, because an anchor may share it with other services. */
function detachEntry(collection: unknown, name: string): unknown {
  const entries: Record<string, unknown> = Object(collection)
  if (name in entries) entries[name] = structuredClone(entries[name])
  return entries[name]
}

/** Variables may also be a list of NAME=value. */
function removeEntry(collection: unknown, name: string): void {
  if (!Array.isArray(collection)) return void Reflect.deleteProperty(Object(collection), name)
  const index = collection.findIndex((item) => String(item).split('=')[0] === name)
  if (index >= 0) collection.splice(index, 1)
}

/** A later layer replaces single values, and adds to lists. */
function containerOf(name: string, layers: readonly Fields[], folder: string, variables: Variables): Container {
  const text = (value: unknown): string => expand(String(value ?? ''), variables)
  const last = (key: string): unknown => Object.assign({}, ...layers)[key]
  const all = (key: string): Fields[] => layers.flatMap((layer) => (layer[key] ?? []) as Fields[]).filter(Boolean)
  // Ports and volumes have a short form and a long one.
  const pairs = (key: string): string[][] =>
    all(key).map((item) =>
      text(item['target'] ? `${item['published'] ?? item['source']}:${item['target']}` : item).split(':'),
    )
  const entries = all('environment').flatMap((item: Fields | string): unknown[][] =>
    typeof item === 'string' ? [item.split(/=(.*)/s)] : Object.entries(item),
  )
  const given = last('build')
  const build = (typeof given === 'string' ? { context: given } : given) as Fields | undefined
  const context = build ? resolve(folder, text(build['context'])) : undefined
  const dockerfile = text(build?.['dockerfile'] ?? 'Dockerfile')
  const mounts = pairs('volumes').filter(([, target]) => target?.startsWith(INIT_FOLDER))
  const initFiles = mounts
    .flatMap(([source, target]) => filesAt(resolve(folder, source!), target!))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
  return {
    name,
    image: context ? baseImageOf(resolve(context, dockerfile)) : text(last('image')),
    context,
    hasMainDockerfile: basename(dockerfile) === 'Dockerfile',
    env: Object.fromEntries(entries.map(([key, value]) => [key, text(value)]).filter(([, value]) => value)),
    envFiles: all('env_file').map((item) => resolve(folder, text(item['path'] ?? item))),
    ports: pairs('ports').flatMap((parts) => parts.at(-2) ?? []),
    initFiles: initFiles.map(({ path }) => path),
    unread: UNREAD.filter((key) => last(key) !== undefined),
  }
}

function baseImageOf(dockerfile: string): string {
  if (!existsSync(dockerfile)) return ''
  return [...readText(dockerfile).matchAll(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim)].at(-1)?.[1] ?? ''
}

/** The files of a mount, with their names in the container. Database images do not look into subfolders. */
function filesAt(path: string, target: string): readonly { readonly name: string; readonly path: string }[] {
  if (!existsSync(path)) return []
  if (!statSync(path).isDirectory()) return [{ name: basename(target), path }]
  const files = readdirSync(path).map((name) => ({ name, path: join(path, name) }))
  return files.filter((file) => /\.(?:sql|sh)(?:\.\w+)?$/.test(file.name) && statSync(file.path).isFile())
}
