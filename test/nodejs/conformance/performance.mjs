// The performance measurement APIs that packages use.
import { createHistogram, monitorEventLoopDelay, performance, PerformanceObserver } from 'node:perf_hooks'
import { tried } from './support/tell.mjs'

const mark = performance.mark('begin', { detail: { a: 1 } })
console.log(mark.name, mark.entryType, mark.duration, mark.detail, mark.startTime <= performance.now())
await new Promise((done) => setTimeout(done, 20))
performance.mark('end')
const measure = performance.measure('all', 'begin', 'end')
console.log(measure.name, measure.entryType, measure.duration >= 19, measure.detail)
console.log(performance.measure('given', { start: 5, duration: 10 }).duration, performance.measure('whole').startTime)
await tried('an unknown mark', () => performance.measure('none', 'missing'))
console.log(performance.getEntriesByType('mark').map(({ name }) => name))
console.log(performance.getEntriesByName('all').length, performance.getEntries().length)
performance.clearMarks('begin')
performance.clearMeasures()
console.log(performance.getEntries().map(({ name }) => name))

const delays = monitorEventLoopDelay({ resolution: 10 })
console.log(delays.enable(), typeof delays.mean, typeof delays.percentile(50), delays.disable())
const histogram = createHistogram()
histogram.record(5)
console.log(histogram.max, performance.timerify(() => 7)(), typeof performance.eventLoopUtilization().utilization)
const observer = new PerformanceObserver(() => {})
observer.observe({ entryTypes: ['gc'] })
observer.disconnect()

const monitor = monitorEventLoopDelay({ resolution: 10 })
console.log(monitor.enable(), monitor.enable())
monitor.reset()
for (let tries = 0; tries < 100 && monitor.count === 0; tries++) await new Promise((resolve) => setTimeout(resolve, 50))
console.log(monitor.mean > 0, monitor.disable(), monitor.disable())
