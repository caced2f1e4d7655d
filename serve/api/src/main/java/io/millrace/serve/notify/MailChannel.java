package io.millrace.serve.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;

/** Sends a message as a mail of plain text: {@code smtp://USER:PASSWORD@HOST:PORT?from=…&to=…,…}. */
final class MailChannel implements Channel {
    private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final String STARTTLS_OFF = "starttls=off";

    private final URI url;
    private final Session session;

    MailChannel(URI url) {
        this(url, !THIS_MACHINE.contains(url.getHost()));
    }

    /** @param isFar whether others could listen on the way to the server */
    MailChannel(URI url, boolean isFar) {
        this.url = url;
        boolean isTls = url.getScheme().equals("smtps");
        boolean hasLogin = url.getUserInfo() != null;

        int standardPort = isTls ? 465 : hasLogin ? 587 : 25;
        Properties settings = new Properties();
        Map.<String, Object>of(
                        "host",
                        url.getHost(),
                        "port",
                        url.getPort() < 0 ? standardPort : url.getPort(),
                        "ssl.enable",
                        isTls,
                        "ssl.checkserveridentity",
                        true,
                        "starttls.enable",
                        isFar && !isStartTlsOff(url),
                        "starttls.required",
                        isFar && hasLogin,
                        "sendpartial",
                        true,
                        "connectiontimeout",
                        15_000,
                        "timeout",
                        60_000)
                .forEach((name, value) -> settings.setProperty("mail.smtp." + name, value.toString()));
        this.session = Session.getInstance(settings);
    }

    /** @throws IllegalArgumentException if the sender or the recipients are missing or malformed */
    static void check(URI url) {
        if (addresses(url, "from").size() != 1 || addresses(url, "to").isEmpty()) {
            throw new IllegalArgumentException("a mail needs one address in 'from' and at least one in 'to'");
        } else if (isStartTlsOff(url) && url.getUserInfo() != null) {
            throw new IllegalArgumentException("'" + STARTTLS_OFF + "' would send the password unencrypted");
        }
    }

    private static boolean isStartTlsOff(URI url) {
        return url.getRawQuery() != null
                && List.of(url.getRawQuery().split("&")).contains(STARTTLS_OFF);
    }

    private static List<InternetAddress> addresses(URI url, String name) {
        List<InternetAddress> found = new ArrayList<>();
        for (String parameter :
                url.getRawQuery() == null ? new String[0] : url.getRawQuery().split("&")) {
            if (parameter.equals(STARTTLS_OFF)) {
                continue;
            }
            String[] parts = parameter.split("=", 2);
            if (parts.length < 2 || !Set.of("from", "to").contains(parts[0])) {
                throw new IllegalArgumentException(
                        "it takes 'from=', 'to=' and '" + STARTTLS_OFF + "', not '" + parts[0] + "'");
            }
            try {
                for (InternetAddress address : InternetAddress.parse(parts[0].equals(name) ? decoded(parts[1]) : "")) {
                    address.validate();
                    found.add(address);
                }
            } catch (AddressException e) {
                throw new IllegalArgumentException("'" + name + "' is not a mail address: " + e.getMessage(), e);
            }
        }
        return found;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    }

    @Override
    public void send(Notification message, boolean isRetry) throws DeliveryException {
        try {
            if (url.getRawUserInfo() == null) {
                Transport.send(mail(message));
            } else {
                String[] login = url.getRawUserInfo().split(":", 2);
                Transport.send(mail(message), decoded(login[0]), login.length > 1 ? decoded(login[1]) : "");
            }
        } catch (MessagingException e) {
            // Those who have got it must not get it again because another recipient is refused.
            boolean isPartlySent = e instanceof SendFailedException failed
                    && failed.getValidSentAddresses() != null
                    && failed.getValidSentAddresses().length > 0;
            boolean isContentRefused = e instanceof SMTPSendFailedException failed
                    && failed.getReturnCode() >= 500
                    && ".".equals(failed.getCommand());
            Exception reason = Objects.requireNonNullElse(e.getNextException(), e);
            throw new DeliveryException(
                    url.getHost() + " does not accept the mail" + (isPartlySent ? " for all recipients: " : ": ")
                            + String.valueOf(reason.getMessage()).strip()
                            + (reason instanceof SSLException
                                            && url.getUserInfo() == null
                                            && url.getScheme().equals("smtp")
                                    ? "; have Java trust its certificate, or add '&" + STARTTLS_OFF + "' to the address"
                                    : ""),
                    isPartlySent || isContentRefused,
                    0);
        }
    }

    private MimeMessage mail(Notification message) throws MessagingException {
        InternetAddress from = addresses(url, "from").get(0);
        String domain = from.getAddress().substring(from.getAddress().lastIndexOf('@'));
        MimeMessage mail = new MimeMessage(session) {
            @Override
            protected void updateMessageID() throws MessagingException {
                setHeader("Message-ID", "<" + message.id() + domain + ">");
            }
        };
        mail.setFrom(from);
        mail.setRecipients(Message.RecipientType.TO, addresses(url, "to").toArray(InternetAddress[]::new));
        // Mail programs would decode what looks like an encoded word.
        mail.setSubject(message.subject().replace("=?", "= ?"), "UTF-8");
        mail.setHeader("Auto-Submitted", "auto-generated");
        mail.setText(String.join("\n\n", message.paragraphs()) + "\n\n" + message.url() + "\n", "UTF-8");
        return mail;
    }
}
