package io.ec2cluster.elb.internal.balancer.haproxy;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The health check that decides whether a server is up: its own, or that of the server it tracks.
 *
 * @param path the server that has the check, as BACKEND/SERVER
 * @param passed whether the last check succeeded. HAProxy calls a server {@code UP} before its
 *     first check, and until {@code fall} checks have failed
 */
record ServerCheck(String path, boolean passed) {
  /** Empty if nothing is checked, or only another machine or service. */
  static Optional<ServerCheck> find(
      RuntimeSocket socket, ResponseTable table, String path, ServerState server)
      throws InterruptedException {
    Optional<Map<String, String>> found = findTracked(table, path);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> row = found.get();
    String backend = HaproxyName.require("backend", table.text(row, "pxname"));
    String name = HaproxyName.require("server", table.text(row, "svname"));
    boolean onlyForChecks = table.number(row, "stot") == 0;
    // L4OK, L6OK, L7OK and so on: management guide, "CSV format".
    boolean passed = table.text(row, "check_status").contains("OK");
    String states = "show servers state " + backend;
    return BackendParser.states(backend, states, socket.ask(states)).stream()
        .filter(checked -> checked.name().equals(name) && checked.isChecked())
        .filter(checked -> checked.address().equals(server.address()))
        .filter(checked -> checked.port() == server.port() || onlyForChecks)
        .findAny()
        .map(checked -> new ServerCheck(backend + "/" + name, passed));
  }

  /** The row at the end of the server's chain of {@code track}, which may be its own. */
  private static Optional<Map<String, String>> findTracked(ResponseTable table, String path) {
    Map<String, Map<String, String>> rows = new HashMap<>();
    table.rows().forEach(row -> rows.put(BackendParser.path(table, row), row));
    Map<String, String> last = rows.remove(path);
    while (last != null && !table.text(last, "tracked").isEmpty()) {
      last = rows.remove(table.text(last, "tracked"));
    }
    return Optional.ofNullable(last);
  }
}
