import { createRequire } from 'node:module'
import { dirname, resolve } from 'node:path'
import type * as yaml from 'yaml'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { unique } from '../../search/data/lists.ts'
import { LIMITS } from '../format/journey.ts'
import { percentDecoded } from '../format/leaves.ts'
import { readLimitedFile } from '../format/limited-file.ts'
import { defaultRouteOf, matchesRoute, PARAMETER } from '../format/routes.ts'
import type { Catalogue } from './catalogue.ts'
import { isRecord } from '../../../sim/machine/records.ts'

const METHODS = ['get', 'put', 'post', 'delete', 'patch']
/** The combinations of a server's variables multiply. */
const MAX_URLS = 100

/** Most tests need no YAML parser, so it is loaded on demand. */
const require = createRequire(import.meta.url)

function parsedFile(path: string): unknown {
  const text = readLimitedFile(path, LIMITS.fileBytes)
  try {
    return path.endsWith('.json') ? JSON.parse(text) : (require('yaml') as typeof yaml).parse(text)
  } catch (error) {
    throw new UsageError('bad-option', `${path} cannot be parsed: ${(error as Error).message}`)
  }
}

function documentAt(path: string): Readonly<Record<string, unknown>> {
  const document = parsedFile(path)
  if (isRecord(document) && isRecord(document['paths'])) return document
  throw new UsageError('bad-option', `${path} is not an OpenAPI document: it has no "paths".`)
}

/** Follows the `$ref` of a path item, into this document or into another file. */
function resolved(path: string, document: unknown, item: unknown): unknown {
  if (!isRecord(item) || typeof item['$ref'] !== 'string') return item
  const [file = '', pointer = ''] = item['$ref'].split('#')
  const keys = pointer.split('/').slice(1)
  const target = keys.reduce(
    (value, key) => Object(value)[percentDecoded(key).replaceAll('~1', '/').replaceAll('~0', '~')] as unknown,
    file === '' ? document : parsedFile(resolve(dirname(path), file)),
  )
  if (isRecord(target) && !('$ref' in target)) return target
  throw new UsageError('bad-option', `${path} refers to ${item['$ref']}, which is no path item.`)
}

/** The URL of a server with each value that its variables can have. */
function urlsOf(server: unknown): string[] {
  const { url, variables }: Record<string, unknown> = Object(server)
  return Object.entries(isRecord(variables) ? variables : {}).reduce(
    (urls, [name, variable]) => {
      const { default: usual, enum: choices }: Record<string, unknown> = Object(variable)
      const values = [usual, choices ?? []].flat()
      return unique(
        urls.flatMap((one) => values.map((value) => one.replaceAll(`{${name}}`, () => String(value)))),
      ).slice(0, MAX_URLS)
    },
    [String(url ?? '')],
  )
}

/** The operations of an OpenAPI or Swagger document to which no journey sends a request. */
export function unreachedRoutes(path: string, { entries }: Catalogue): string[] {
  const document = documentAt(path)
  const { paths, servers, basePath } = document
  const urls = [basePath, ...(Array.isArray(servers) ? servers.flatMap(urlsOf) : [])]
  const prefixes = ['', ...urls.map((url) => String(url ?? '').replace(/^[^/]*\/\/[^/]*|\/$/g, ''))]
  const operations = Object.entries(paths as object).flatMap(([template, given]) => {
    const item = resolved(path, document, given)
    const methods = METHODS.filter((method) => isRecord(item) && method in item)
    return methods.map((method) => ({ method: method.toUpperCase(), template }))
  })
  const reached = new Set(
    entries.flatMap(({ request: { method, path: sent } }) => {
      const fitting = operations.filter(({ method: own, template }) => {
        const route = template.replaceAll(/[^/]*\{[^/]*/g, PARAMETER)
        return own === method && prefixes.some((prefix) => matchesRoute(defaultRouteOf(sent), prefix + route))
      })
      // As in OpenAPI, /users/me is matched before /users/{id}.
      return fitting.sort((a, b) => a.template.split('{').length - b.template.split('{').length).slice(0, 1)
    }),
  )
  return operations
    .filter((operation) => !reached.has(operation))
    .map(({ method, template }) => `${method} ${template}`)
}
