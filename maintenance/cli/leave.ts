import { run } from "./main";
import { runProcess } from "./processIo";

// The entry point `quorate/leave`, which components/command/quorateCommand.ts starts by that name.
void runProcess((io) => run(["leave"], io));
