const STOP_SLOT = 0
const REPLAYS_SLOT = 1

/** Shared memory between the main thread and a shrinking worker, which is too busy to receive messages. */
export class ShrinkControl {
  readonly memory: Int32Array

  constructor(memory: Int32Array = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT))) {
    this.memory = memory
  }

  get isStopped(): boolean {
    return Atomics.load(this.memory, STOP_SLOT) === 1
  }

  get replays(): number {
    return Atomics.load(this.memory, REPLAYS_SLOT)
  }

  stop(): void {
    Atomics.store(this.memory, STOP_SLOT, 1)
  }

  countReplay(): void {
    Atomics.add(this.memory, REPLAYS_SLOT, 1)
  }
}

/** As often as the progress line is redrawn. */
const POLL_MS = 100

/** Runs `work` with a control that the signal stops, and reports its replays meanwhile. */
export async function controlShrinking<Result>(
  signal: AbortSignal,
  onProgress: (replays: number) => void,
  work: (control: ShrinkControl) => Promise<Result>,
): Promise<Result> {
  const control = new ShrinkControl()
  const timer = setInterval(() => {
    if (signal.aborted) control.stop()
    onProgress(control.replays)
  }, POLL_MS)
  try {
    return await work(control)
  } finally {
    clearInterval(timer)
  }
}
