import type { AgentMessage, TestPhase } from '../../agent/protocol.ts'

/** What the test runner of one process is doing. */
export class TestRunner {
  phase: TestPhase = 'none'
  file: string | undefined
  bodyBeganAtMs = 0
  private readonly tasks = new Set<() => Promise<void>>()
  private lastEnding: Promise<void> = Promise.resolve()

  enter({ phase, file }: Extract<AgentMessage, { type: 'test phase' }>): void {
    this.phase = phase
    this.file = file ?? this.file
    if (phase === 'body') this.bodyBeganAtMs = performance.now()
  }

  /** Runs a task after the body of the test. The teardown waits for it. */
  afterBody(task: () => Promise<void>): void {
    this.tasks.add(task)
  }

  endBody(): Promise<void> {
    this.lastEnding = this.lastEnding.then(() => this.runTasks())
    return this.lastEnding
  }

  private async runTasks(): Promise<void> {
    for (const task of this.tasks) {
      this.tasks.delete(task)
      await task()
    }
  }
}
