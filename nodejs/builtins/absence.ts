import { describeDoubt, type Doubt } from '../../checks/remarks.ts'
import type { Program } from '../host/program.ts'
import { callers } from '../modules/fallbacks.ts'
import { isInPackage } from '../modules/resolve-file.ts'

/**
 * Reports that a program has asked for something that its simulated host lacks, such as an executable. If the project's
 * own code asks, production presumably has it, so the runs have skipped what follows. A package probes for tools on any
 * host, and has to work without them.
 */
export function reportAbsence(program: Program, doubt: Doubt): void {
  const [caller] = callers()
  if (caller !== undefined && isInPackage(caller.file)) program.notice('stated limit', describeDoubt(doubt))
  else program.doubt(doubt)
}
