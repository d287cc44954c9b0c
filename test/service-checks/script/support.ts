import { beforeEach, onTestFinished, vi } from 'vitest'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** The report, without the line breaks that wrap it. */
export function reportOf(run: Promise<unknown>): Promise<string> {
  return run.then(
    () => 'it passed',
    (error: Error) => error.message.replaceAll(/\s+/g, ' '),
  )
}

export function useTemporaryReports(): void {
  beforeEach(() => {
    vi.stubEnv('PETREL_REPORT_DIR', temporaryFolder())
    onTestFinished(() => void vi.unstubAllEnvs())
  })
}

/** For tests that read the details of a check's report. */
export function useVerboseReports(): void {
  useTemporaryReports()
  beforeEach(() => void vi.stubEnv('PETREL_VERBOSE', '1'))
}
