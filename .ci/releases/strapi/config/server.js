module.exports = { host: '127.0.0.1', port: 3000, app: { keys: ['test-key'] }, logger: { updates: { enabled: false } } }
