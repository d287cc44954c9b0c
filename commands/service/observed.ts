/** What a recording has seen of a service. It takes precedence over what the project's files suggest. */
import type { DatabaseAddress } from '../../stores/databases/definition.ts'
import { STORES } from '../../stores/databases/stores.ts'
import type { Container } from './compose.ts'
import type { Command } from './scripts.ts'
import type { Server } from './servers.ts'
import type { Variables } from './variables.ts'

/** It holds no secret. Paths are absolute. */
export interface Observed {
  /** The programs that have served another process. */
  readonly entries: readonly Command[]
  readonly envFiles: readonly string[]
  /** The variables that differ from those files. */
  readonly env: Readonly<Variables>
  /** Other variables of the shell, for a service that turns out to need one. */
  readonly spareVariables: Readonly<Variables>
  readonly stores: readonly Pick<DatabaseAddress, 'kind' | 'port' | 'database' | 'user'>[]
  readonly schemas: readonly ObservedSchema[]
}

export type ObservedSchema = { readonly kind: DatabaseAddress['kind'] } & (
  | { readonly file: string; readonly searchPath: string | undefined }
  | { readonly commands: readonly object[] }
)

/** A server that the tests have used says as much as one in a Compose file. */
export function containersOf({ stores }: Observed): Container[] {
  return Object.values(STORES).flatMap(({ kind, project }) => {
    const ports = stores.filter((store) => store.kind === kind).map(({ port }) => String(port))
    const unknown = { context: undefined, hasMainDockerfile: false, env: {}, envFiles: [], initFiles: [], unread: [] }
    return ports.length === 0 ? [] : { ...unknown, name: project.host, image: kind, ports }
  })
}

/** Undefined if the recording has no schema of this server. */
export function withObservedSchema(server: Server, { schemas, stores }: Observed): Server | undefined {
  const schema = schemas.find(({ kind }) => kind === server.factory)
  if (schema === undefined) return undefined
  if ('commands' in schema) {
    // The commands run in the database that this option names.
    const database = stores.find(({ kind }) => kind === schema.kind)?.database
    const options = { ...server.options, ...(database && { database }), schema: schema.commands }
    return schema.commands.length === 0 ? server : { ...server, options }
  }
  const { file, searchPath = 'public' } = schema
  const settings = searchPath !== 'public' && { search_path: `${JSON.stringify(searchPath)}, public` }
  return {
    ...server,
    options: { ...server.options, ...(settings && { settings }) },
    preamble: undefined,
    schemaFiles: [file],
  }
}
