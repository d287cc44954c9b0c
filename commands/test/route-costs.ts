/** Keeps the cost of each route among the reports, so that the next check can share its time budget. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeReportFile } from '../../runner/project/report-files.ts'
import { reportsFolder } from '../../runner/project/saved-page.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { RouteCosts } from '../../service-checks/in-suite/check/time-budget.ts'

function locateCosts(checkName: string): string {
  return join(reportsFolder(), 'costs', `${checkName.replaceAll(/[^\w-]/g, '_')}.json`)
}

export function readRouteCosts(checkName: string): RouteCosts {
  try {
    const { schema, costsMs } = JSON.parse(readFileSync(locateCosts(checkName), 'utf8'))
    return schema === 1 && Object.values(costsMs).every(Number.isFinite) ? costsMs : {}
  } catch {
    // The costs are only a forecast, so a missing or damaged file is like a first check.
    return {}
  }
}

export function saveRouteCosts(checkName: string, costsMs: RouteCosts): void {
  const path = locateCosts(checkName)
  try {
    writeReportFile(path, `${JSON.stringify({ schema: 1, costsMs }, undefined, 2)}\n`)
  } catch (error) {
    // Only warn, so that this error does not hide the verdict.
    warn(`could not write ${path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
  }
}
