/**
 * Finds credentials in the URLs of providers. The URL of a webhook is a credential, and no name says so. Only what the
 * repository already shows may be reported.
 */
import { spawnSync } from 'node:child_process'
import type { Secrets } from '../../../reports/activity/secrets.ts'
import { MIN_FOUND_LENGTH } from '../../../sim/secrets/value-finder.ts'

/**
 * Matches the name of a resource, such as `payment_intents`. It is no secret, although it occurs only in the provider's
 * SDK, which is not committed.
 */
const RESOURCE_NAME = /^[a-z]{1,13}(?:[_.][a-z]{1,13}){0,2}$/
/** A report that shortens a value keeps at least this much of it. */
const SHORTENED_LENGTH = 12
/** If the search takes longer, whatever it has not found is masked. */
const SEARCH_TIMEOUT_MS = 10_000

/** Registers the parts of `targets`, which are paths with their queries, that `report` shows and the source lacks. */
export function learnProviderSecrets(secrets: Secrets, targets: Iterable<string>, report: string, folder = '.'): void {
  const shown = listParts(targets).filter((part) => report.includes(part.slice(0, SHORTENED_LENGTH)))
  for (const part of selectUncommitted(shown, folder)) secrets.mask(part)
}

/** Returns all parts of `targets` that the source lacks. */
export function findProviderSecrets(targets: Iterable<string>): readonly string[] {
  return selectUncommitted(listParts(targets), '.')
}

function listParts(targets: Iterable<string>): readonly string[] {
  const parts = new Set([...targets].flatMap(splitTarget))
  return [...parts].filter(({ length }) => length >= MIN_FOUND_LENGTH)
}

function selectUncommitted(parts: readonly string[], folder: string): readonly string[] {
  if (parts.length === 0) return []
  const committed = searchCommittedSource(parts, folder)
  return parts.filter((part) => !committed.includes(part))
}

function splitTarget(target: string): string[] {
  const [path = '', ...rest] = target.split('?')
  const segments = path.split('/').filter((segment) => !RESOURCE_NAME.test(segment))
  const values = Array.from(new URLSearchParams(rest.join('?')), ([name, value]) => value || name)
  return [...segments, ...values]
}

/** Returns the matches, one on each line. Without git or a repository there are none. */
function searchCommittedSource(texts: readonly string[], folder: string): string {
  const options = ['--fixed-strings', '--only-matching', '--no-color', '-h', '-I', '-f', '-']
  const { stdout } = spawnSync('git', ['grep', ...options, 'HEAD', '--', ':/'], {
    cwd: folder,
    input: texts.join('\n'),
    encoding: 'utf8',
    timeout: SEARCH_TIMEOUT_MS,
  })
  return stdout ?? ''
}
