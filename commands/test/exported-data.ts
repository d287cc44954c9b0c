/** Prepares results for a file that other jobs read: the cache, or the output of a shard. */
import { withoutCredentials } from '../../service-checks/reports/operations/differences.ts'
import { narrowReplies } from '../../service-checks/reports/operations/reply-columns.ts'
import { narrowRows } from '../../service-checks/reports/operations/row-columns.ts'
import { codeHash, shippedFiles } from '../../runtime/installation/code-hash.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { hashText } from '../../service-checks/in-suite/check/cache/fingerprint.ts'
import type { Attempt, AttemptFinding } from '../../service-checks/in-suite/check/attempt.ts'
import type { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { learnProviderSecrets } from '../../service-checks/search/explain/provider-secrets.ts'
import { secretValues } from '../../sim/process/secret-variables.ts'

/** The envelope of an exported file. Only the build that wrote it reads it, so a checksum replaces a schema. */
export interface Sealed<Contents> {
  readonly build: string
  readonly checksum: string
  readonly contents: Contents
}

export type KnownSecrets = Pick<Ledger, 'secrets' | 'providerTargets'>

let build: string | undefined

function identifyBuild(): string {
  const folders = ['service-checks/agent', 'service-checks/in-suite', 'commands/test']
  return (build ??= `${petrelVersion()} ${codeHash(shippedFiles(folders))}`)
}

export function seal<Contents>(contents: Contents): Sealed<Contents> {
  return { build: identifyBuild(), checksum: hashText(JSON.stringify(contents)), contents }
}

export function unseal<Contents extends object>(data: unknown): Contents | 'damaged' | 'other build' {
  const sealed = Object(data) as Partial<Sealed<Contents>>
  if (!sealed.contents || sealed.checksum !== hashText(JSON.stringify(sealed.contents))) return 'damaged'
  return sealed.build === identifyBuild() ? sealed.contents : 'other build'
}

export function maskSecrets<Data>(data: Data, { secrets, providerTargets }: KnownSecrets): Data {
  secrets.addVariables(secretValues(process.env))
  // The first pass learns the credentials that have a name somewhere, and the second masks them everywhere.
  secrets.redactData(data)
  learnProviderSecrets(secrets, providerTargets, JSON.stringify(data))
  return secrets.redactData(data)
}

/** Keeps no more of the rows and credentials than a report would. */
export function exportAttempts<One extends Attempt>(attempts: readonly One[], known: KnownSecrets): readonly One[] {
  const narrow = (one: AttemptFinding): AttemptFinding => {
    const masked = withoutCredentials(narrowReplies(one.finding), known.secrets)
    return { ...one, finding: narrowRows(masked) }
  }
  return maskSecrets(attempts, known).map((attempt) =>
    attempt.status === 'checked' ? { ...attempt, findings: attempt.findings.map(narrow) } : attempt,
  )
}
