/// Process setup that the commands share: finding the DCS backends, the DNS cache, the process name
/// and the systemd journal. Internal.
@NullMarked
package io.tamada.configuration.launch;

import org.jspecify.annotations.NullMarked;
