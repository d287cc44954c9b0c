/** What the result of a check depends on within its process: code that has run, and files and variables that were read. */
import { createHash } from 'node:crypto'
import type { Inputs, UsedInputs } from '../protocol.ts'
import type { LoadedModule } from './code-units.ts'
import { countsAsInput } from './job-variables.ts'

/** The work for which some code runs. Requests, tests and the requests of trials each have their own numbers. */
export type Cause =
  | { readonly kind: 'start-up' }
  | { readonly kind: 'request of test'; readonly number: number; readonly test: number }
  | { readonly kind: 'trial'; readonly number: number }

interface Module extends LoadedModule {
  readonly isFromTrial: boolean
  readonly isInSandbox: boolean
}

/** Maps the name of a file or variable to true if only trials have read it. */
type Reads = Map<string, boolean>

function listOutsideTrials(reads: Reads): string[] {
  return [...reads.keys()].filter((name) => reads.get(name) === false)
}

export class InputLog {
  private readonly modulesByUnit = new Map<string, Module>()
  private readonly mentionedVariables = new Set<string>()
  private readonly variables: Reads = new Map()
  private files: Reads = new Map()
  private filesBeforeSandbox: Reads | undefined
  /** The units run by start-up code, hooks, tests and jobs, which may leave state in memory for any later request. */
  private readonly startUpUnits = new Set<string>()
  /**
   * The units that each request has run. If a request has run code that trials do not repeat, any of its units may have
   * initialised something lazily.
   */
  private readonly unitsByRequest = {
    'request of test': new Map<number, Set<string>>(),
    trial: new Map<number, Set<string>>(),
  }
  private readonly repeatedUnits = new Set<string>()
  private readonly firstTrials = new Map<string, number>()
  private readonly unitsOfTest = new Set<string>()
  private readonly unitsOfTrials = new Set<string>()
  private testNumber = 0

  noteModule(loaded: LoadedModule, cause: Cause, isInSandbox: boolean): void {
    const module = { ...loaded, isInSandbox, isFromTrial: cause.kind === 'trial' }
    for (const unit of loaded.hashes.keys()) this.modulesByUnit.set(unit, module)
    for (const name of loaded.jobVariables) this.mentionedVariables.add(name)
    this.startUpUnits.add(loaded.file)
    if (cause.kind !== 'start-up') this.addToRequest(loaded.file, cause)
  }

  noteRun(unit: string, cause: Cause): void {
    if (cause.kind === 'start-up') return void this.startUpUnits.add(unit)
    this.addToRequest(unit, cause)
    if (cause.kind === 'request of test') {
      if (cause.test !== this.testNumber) this.unitsOfTest.clear()
      this.testNumber = cause.test
      return void this.unitsOfTest.add(unit)
    }
    this.unitsOfTrials.add(unit)
    if (!this.firstTrials.has(unit)) this.firstTrials.set(unit, cause.number)
    if (this.firstTrials.get(unit) !== cause.number) this.repeatedUnits.add(unit)
  }

  noteRead(kind: 'files' | 'variables', name: string, cause: Cause): void {
    const reads = this[kind]
    reads.set(name, cause.kind === 'trial' && reads.get(name) !== false)
  }

  /** Restores the repeated units of a reused result, whose trials do not run. */
  noteRepeated(units: readonly string[]): void {
    for (const unit of units) this.repeatedUnits.add(unit)
  }

  /**
   * Forgets the inputs of the previous test file. Each test file of jest starts afresh, whichever files its worker has
   * run before.
   */
  enterSandbox(): void {
    this.filesBeforeSandbox ??= this.files
    this.files = new Map(this.filesBeforeSandbox)
    for (const requests of Object.values(this.unitsByRequest)) requests.clear()
    for (const [unit, { isInSandbox }] of this.modulesByUnit) {
      if (!isInSandbox) continue
      for (const units of [this.modulesByUnit, this.startUpUnits, this.firstTrials]) units.delete(unit)
    }
  }

  /** Returns the inputs of the trials since the previous call. */
  takeInputs(): UsedInputs {
    const unrepeated = this.listUnitsOfUnrepeatedRequests()
    const ofTrials = [...this.unitsOfTrials]
    this.unitsOfTrials.clear()
    const code: string[] = []
    const files = new Set(this.withoutModules([...this.files.keys()]))
    for (const unit of new Set([...this.startUpUnits, ...unrepeated, ...this.unitsOfTest, ...ofTrials])) {
      const module = this.modulesByUnit.get(unit)
      // Without trials, the next run will not have loaded this module, and can only compare its file.
      if (module?.isFromTrial === true) files.add(module.file)
      else if (module !== undefined) code.push(unit)
    }
    return {
      code,
      files: [...files],
      variables: this.withoutJobVariables([...this.variables.keys()]),
      repeatedCode: ofTrials.filter((unit) => this.repeatedUnits.has(unit)),
    }
  }

  hashCode(units: readonly string[]): string {
    const hashes = [...units].sort().map((unit) => this.modulesByUnit.get(unit)?.hashes.get(unit))
    return createHash('sha256').update(hashes.join()).digest('base64')
  }

  /** Returns a module, file or variable that the suite has used, and that an earlier run had not. */
  findNewInput(saved: Inputs): string | undefined {
    const modules = [...new Set(this.modulesByUnit.values())].filter(({ isFromTrial }) => !isFromTrial)
    const files = [...modules.map(({ file }) => file), ...this.withoutModules(listOutsideTrials(this.files))]
    const variables = this.withoutJobVariables(listOutsideTrials(this.variables))
    const savedFiles = new Set([...saved.code, ...saved.files])
    const savedVariables = new Set(saved.variables)
    return files.find((file) => !savedFiles.has(file)) ?? variables.find((name) => !savedVariables.has(name))
  }

  private addToRequest(unit: string, { kind, number }: Exclude<Cause, { kind: 'start-up' }>): void {
    const requests = this.unitsByRequest[kind]
    if (!requests.has(number)) requests.set(number, new Set())
    requests.get(number)!.add(unit)
  }

  private listUnitsOfUnrepeatedRequests(): ReadonlySet<string> {
    const all = new Set<string>()
    for (const requests of Object.values(this.unitsByRequest))
      for (const [number, units] of requests) {
        const isRepeated = [...units].every((unit) => this.repeatedUnits.has(unit))
        if (isRepeated) requests.delete(number)
        else for (const unit of units) all.add(unit)
      }
    return all
  }

  isLoaded(file: string): boolean {
    return this.modulesByUnit.has(file)
  }

  private withoutModules(files: readonly string[]): string[] {
    return files.filter((file) => !this.modulesByUnit.has(file))
  }

  private withoutJobVariables(names: readonly string[]): string[] {
    return names.filter((name) => countsAsInput(name, this.mentionedVariables))
  }
}
