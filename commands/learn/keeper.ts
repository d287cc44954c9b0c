import { resolve } from 'node:path'
import type { RunPlan } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { EXPORTS } from '../../reports/exports/exports.ts'
import { forkWords } from '../../reports/text/fork-words.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { seedText } from '../../reports/text/words.ts'
import { type Catalogue, configOption, configToName } from '../../runner/project/catalogue.ts'
import { type Medium, tokenForPeople } from '../../runner/project/report-files.ts'
import type { TokenRun } from '../../runner/project/token-run.ts'
import { openPlan } from '../../runner/sweep/project-tokens.ts'
import { writeNewFile } from '../../runner/terminal/output-file.ts'
import { documentOf, toldRun } from '../report/document.ts'
import { fileNameOf } from '../report/page.ts'
import { REPORT_FORMATS, type ReportFormat } from '../report/report-options.ts'
import { savedTest } from './saved-test.ts'

/** The export formats, each labelled with the tool that reads it. */
export const FORMATS: readonly { readonly format: ReportFormat; readonly words: string }[] = REPORT_FORMATS.map(
  (format) => ({
    format,
    words: `${format.padEnd(10)} ${format === 'html' ? 'interactive HTML report' : `for ${EXPORTS[format].reader}`}`,
  }),
)

/** Saves or exports the current branch to a new file in the working directory, and returns messages to display. */
export class Keeper {
  readonly scenario: Scenario
  private readonly catalogue: Catalogue
  private readonly folder: string

  constructor(catalogue: Catalogue, scenario: Scenario, folder = process.cwd()) {
    this.catalogue = catalogue
    this.scenario = scenario
    this.folder = folder
  }

  /** Writes a vitest test that replays the branch. */
  save(plan: RunPlan): readonly string[] {
    const { scenario, folder } = this
    const { run, result } = openPlan(this.catalogue, scenario, plan)
    const [violation] = result.violations
    // A planted bug is never fixed, so the test expects the failure.
    const isPlanted = violation !== undefined && plan.settings.bug !== undefined
    const decisions = (plan.forks ?? []).map(forkWords)
    const text = savedTest({
      name: [`${scenario.name} ${seedText(plan.seed)}`, ...decisions].join(', '),
      token: run.token,
      config: configToName(this.catalogue, scenario, folder),
      expectFail: isPlanted,
    })
    const file = this.write(plan, 'test.ts', [text])
    const outcome =
      violation === undefined
        ? 'It passes.'
        : `${isPlanted ? 'It passes while this property is violated' : 'It fails until this violation is fixed'}: ${violation.property}.`
    return [
      `Saved in ${resolve(folder, file)}, a test that replays this branch. ${outcome}`,
      `Run it:   npx vitest run ${quoted(file)}`,
      `Watch it: npx petrel replay ${quoted(file)}${this.configOption} --watch`,
    ]
  }

  /** Writes the branch in a format of `petrel report`. */
  export(plan: RunPlan, format: ReportFormat): readonly string[] {
    const { run, result } = openPlan(this.catalogue, this.scenario, plan)
    const { text, remark } = documentOf(toldRun(run, result, this.shownToken(run, 'document')), format)
    const file = this.write(plan, format === 'html' ? 'html' : EXPORTS[format].ending, text)
    return [
      `Exported this branch as ${format} to ${resolve(this.folder, file)}`,
      ...(remark === undefined ? [] : [remark]),
    ]
  }

  /** The command that shows a branch again. */
  commandFor(plan: RunPlan): string {
    const { run } = openPlan(this.catalogue, this.scenario, plan)
    return `npx petrel replay ${this.shownToken(run)} --watch`
  }

  private write({ seed }: RunPlan, ending: string, pieces: Iterable<string>): string {
    const name = fileNameOf({ scenario: this.scenario.name, seed }, '').slice(0, -1)
    return writeNewFile(this.folder, name, ending, pieces)
  }

  private shownToken({ token }: TokenRun, medium?: Medium): string {
    return tokenForPeople(token, medium) + this.configOption
  }

  private get configOption(): string {
    return configOption(this.catalogue, this.scenario, this.folder)
  }
}
