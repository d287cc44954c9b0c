process.on('unhandledRejection', () => console.log('handled'))
setTimeout(() => console.log('still running'), 100)
throw new Error('failed to start')
