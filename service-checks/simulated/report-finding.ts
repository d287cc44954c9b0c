/** Fails a run with its finding, and keeps the credentials in the URLs of providers out of that finding and the trace. */
import type { OperationFinding } from '../results/operation-results.ts'
import { violationOf } from '../reports/operations/finding.ts'
import type { ScriptRun } from '../script/script-run.ts'
import type { Evidence } from '../search/data/executor.ts'
import { serviceOf } from '../search/data/paths.ts'
import type { Spec } from '../search/data/spec.ts'
import type { Experiment } from '../search/data/trial.ts'
import { findProviderSecrets } from '../search/explain/provider-secrets.ts'

export function failWithFinding(run: ScriptRun, spec: Spec, { confirms }: Experiment, finding: OperationFinding): void {
  if (run.violation === undefined) run.maskFailure = () => violationOf(maskProviderUrls(run, spec, finding), confirms)
  run.fail(violationOf(finding, confirms))
}

function maskProviderUrls(run: ScriptRun, spec: Spec, finding: OperationFinding): OperationFinding {
  const { secrets, io } = run.world
  const sent = spec.fakes.flatMap((fake) => run.traffic.listTargets(fake))
  const usual = listSerialTargets(spec, run.script!.cached as Evidence)
  const parts = findProviderSecrets([...sent, ...usual])
  if (parts.length === 0) return finding

  const names = new Map(parts.map((part, index) => [part, `URL_PART_${index + 1}`]))
  secrets.register(names)
  io?.addSecrets(names)
  const maskText = (_key: string, value: unknown): unknown => (typeof value === 'string' ? secrets.mask(value) : value)
  return JSON.parse(JSON.stringify(finding), maskText) as OperationFinding
}

/**
 * Lists the paths and queries that the serial runs have sent to fakes, because a finding also shows calls that its
 * trial has never sent.
 */
function listSerialTargets({ fakes }: Spec, { references }: Evidence): readonly string[] {
  const tables = references.flatMap(({ changes }) => Object.entries(changes.tables))
  return tables.flatMap(([table, { added }]) => {
    const route = table.split(' ')[1]
    if (!fakes.includes(serviceOf(table)) || route?.startsWith('/') !== true) return []
    return added.map(({ path = route, query }) => `${String(path)}?${new URLSearchParams(Object(query))}`)
  })
}
