-- Ends the sessions of servers that are out, in place of "on-marked-down shutdown-sessions". That does harm twice. A client
-- whose connection is still being made never hears anything again (seen with HAProxy 3.0.11): so where connections may take time,
-- this waits until they have gone to another server. And a machine too busy for any check would end all sessions, although every
-- server is alive: so another one must have been well since before this one began to fail, and still be.
--
-- Servers of a host that is silent are out before their own checks have timed out (aliveHosts.ts).

local API = "k8s-api"
local HOSTS = "hosts"
-- Backends with the same servers, whose checks they follow, by the ends of their names: for how many more seconds sessions there go
-- on. Requests that only read go to another server by themselves meanwhile, which ends no client's connection ("tcp-ut").
local FOLLOWERS = { ["-reads"] = 3, ["-unchecked"] = 0, ["-certified"] = 0 }
local LOOK_MS = 250
-- Seconds after which connections are made or given up, and the others have been checked as well.
local SETTLED = tonumber(os.getenv("QUORATE_SETTLED_MS")) / 1000
-- Seconds after which whoever is alive has passed its checks again: those of what runs on a host, and those of hosts.
local RECOVERED, HOSTS_RECOVERED = 10, 1
-- Seconds that checks may take to pass again after a host was silent for a moment.
local RETURN = 3
-- A check that passes after so many milliseconds tells of a busy server.
local SLOW_MS = tonumber(os.getenv("QUORATE_SLOW_MS"))
-- Seconds that an API server may be out for checks that time out, while all others are busy.
local PATIENCE = 5

-- By backend and server: since when its last check was good, was good and not slow, was not good, and was one too many; whether it
-- is out for its silent host.
local seen = {}

local function seconds()
    local now = core.now()
    return now.sec + now.usec / 1000000
end

local function look(server, before, now)
    local stats = server:get_stats()
    local well = stats.status == "UP"
    return {
        status = stats.status,
        check = stats.check_status or "",
        well = well and (before.well or now) or nil,
        prompt = well and (stats.check_duration or 0) < SLOW_MS and (before.prompt or now) or nil,
        ill = not well and (before.ill or now) or nil,
        down = stats.status == "DOWN" and (before.down or now) or nil,
        forced = before.forced,
    }
end

local function observe(backend, now)
    local proxy, before, servers = core.backends[backend], seen[backend] or {}, {}
    for name, server in pairs(proxy and proxy.servers or {}) do
        servers[name] = look(server, before[name] or {}, now)
    end
    seen[backend] = servers
    return servers
end

-- @param seen what is known of them: their own checks, or their hosts'
local function has_other(servers, seen, ill, now, recovered)
    for name in pairs(servers) do
        local well = seen[name] and seen[name].well
        if well and (well < ill or now - well > recovered) then return true end
    end
    return false
end

local function is_silent(hosts, servers, name, now)
    local host = hosts[name]
    return host and host.down and host.check:find("L4TOUT") and has_other(servers, hosts, host.ill, now, HOSTS_RECOVERED)
end

-- Takes it out, once: should its own checks pass all the same, they are right. When its host is heard again they have time to say so.
local function follow_host(backend, name, server, silent, now)
    if silent and not server.forced and server.status:find("^UP") then
        core.backends[backend].servers[name]:check_force_down()
        server.well, server.ill, server.down, server.forced = nil, server.ill or now, now, true
    elseif server.forced and not silent then
        server.down, server.forced = server.down and now + RETURN, nil
    end
end

-- A server that hangs does so alone. Where no other has been prompt meanwhile it is rather busy as they are: it would still answer
-- what it has accepted, and its clients, all connecting anew, would bring the next one down.
local function hangs(servers, server, now)
    for _, other in pairs(servers) do
        if other.prompt and other.prompt < server.ill then return true end
    end
    return now - server.down >= PATIENCE
end

-- An ingress proxy that fails its checks may be leaving, and still answers what it has accepted: only a silent host ends that. An
-- API server that takes connections and answers nothing need not settle: that its checks have timed out took long enough.
local function is_out(backend, servers, server, silent, now)
    local settled = server.down and now - server.down >= SETTLED
    if backend ~= API then return silent and settled end
    if silent and settled or server.status:find("^MAINT") then return true end
    if server.down and server.check:find("L[67]TOUT") then return hangs(servers, server, now) end
    return settled and not server.check:find("OK")
end

-- @param since when the server is out, for good when left out
local function end_sessions(backend, name, since, now)
    core.backends[backend].servers[name]:shut_sess()
    for follower, more in pairs(FOLLOWERS) do
        local proxy = core.backends[backend .. follower]
        local over = not since or now - since >= SETTLED + more
        if over and proxy and proxy.servers[name] then proxy.servers[name]:shut_sess() end
    end
end

local function watch(backend, hosts, now)
    local servers = observe(backend, now)
    for name, server in pairs(servers) do
        local silent = is_silent(hosts, servers, name, now)
        follow_host(backend, name, server, silent, now)
        if is_out(backend, servers, server, silent, now) and (silent or has_other(servers, servers, server.ill, now, RECOVERED)) then
            end_sessions(backend, name, server.down, now)
        end
    end
end

core.register_task(function()
    while true do
        core.msleep(LOOK_MS)
        local now = seconds()
        local hosts = observe(HOSTS, now)
        for backend in pairs(core.backends) do
            if backend ~= HOSTS then watch(backend, hosts, now) end
        end
    end
end)
